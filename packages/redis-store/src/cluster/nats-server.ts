import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { NATS_FRAME_BYTES } from '../node-components.js';
import { findNatsServer, HOW_TO_GET_NATS_SERVER } from './find-program.js';
import { killOnExit } from './kill-on-exit.js';

/** Max time in ms for the server to start listening. */
const START_TIMEOUT_MS = 10_000;

/** A NATS server on a free port of 127.0.0.1, running as a child process. */
export class NatsServer {
  private constructor(
    private readonly child: ChildProcess,
    readonly url: string,
  ) {}

  /** Starts the server. Rejects with installation instructions if `nats-server` is not installed. */
  static async start(): Promise<NatsServer> {
    const path = findNatsServer();
    if (path === undefined)
      throw new Error(`there is no nats-server on this machine: ${HOW_TO_GET_NATS_SERVER}. Or list running servers with --servers`);
    const directory = mkdtempSync(join(tmpdir(), 'synod-nats-'));
    const configuration = join(directory, 'nats.conf');
    writeFileSync(configuration, `max_payload: ${NATS_FRAME_BYTES}\n`);
    const args = ['--config', configuration, '--addr', '127.0.0.1', '--port', '-1'];
    // Use a separate process group, so that Ctrl-C, which goes to the terminal's group, does not end the server before the nodes have
    // stopped.
    const child = spawn(path, args, { stdio: ['ignore', 'ignore', 'pipe'], detached: true });
    const startTimer = setTimeout(() => child.kill('SIGKILL'), START_TIMEOUT_MS);
    try {
      await once(child, 'spawn');
      killOnExit(child);
      let last = '';
      for await (const line of createInterface(child.stderr)) {
        last = line;
        const [, port] = /Listening for client connections on 127\.0\.0\.1:(\d+)/.exec(line) ?? [];
        if (port === undefined) continue;
        child.stderr.resume();
        return new NatsServer(child, `nats://127.0.0.1:${port}`);
      }
      throw new Error(`nats-server ended before it listened: ${last}`);
    } finally {
      clearTimeout(startTimer);
      rmSync(directory, { recursive: true, force: true });
    }
  }

  get pid(): number {
    return this.child.pid!;
  }

  /** Resolves when the process has exited. */
  get ended(): Promise<unknown> {
    return this.child.exitCode === null && this.child.signalCode === null ? once(this.child, 'exit') : Promise.resolve();
  }

  async stop(): Promise<void> {
    const { ended } = this;
    this.child.kill('SIGKILL');
    await ended;
  }
}
