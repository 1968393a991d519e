/** Child processes, ports and requests for the scenarios. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

/** Only a hung scenario reaches this. */
const WAIT_TIMEOUT_MS = 300_000;
const POLL_INTERVAL_MS = 250;
/** Below the ephemeral ports, which an outgoing connection could take while a node restarts. */
const PORT_RANGE = [20_000, 32_000];
const MAX_PORT_ATTEMPTS = 100;

/** Resolves with the first truthy result of `probe`. */
export const until = async (description, probe) => {
  for (const end = performance.now() + WAIT_TIMEOUT_MS; performance.now() < end; await sleep(POLL_INTERVAL_MS)) {
    const result = await probe();
    if (result) return result;
  }
  throw new Error(`timed out while waiting for ${description}`);
};

/** A Node.js process whose output is recorded. It is stopped when `test` ends, and its output is printed unless the test has passed. */
export class Child {
  output = '';

  constructor(test, args, { env, cwd, stdio = ['pipe', 'pipe', 'pipe'] }) {
    this.process = spawn(process.execPath, args, { cwd, stdio, env: { ...process.env, NO_COLOR: '1', ...env } });
    /** Resolves with the exit code. */
    this.exited = once(this.process, 'exit').then(([code]) => code);
    for (const stream of [this.process.stdout, this.process.stderr])
      stream.setEncoding('utf8').on('data', (chunk) => (this.output += chunk));
    test.after(async () => {
      // A watcher or a supervisor passes SIGTERM on. On Windows, the children of a killed process die with it.
      await this.kill('SIGTERM');
      if (!test.passed) console.log(`--- ${args.join(' ')}\n${this.output}`);
    });
  }

  /** Like `until`, but rejects if the process exits. */
  until(description, probe) {
    return until(description, () => {
      assert(this.process.exitCode === null && this.process.signalCode === null, `a process exited before ${description}`);
      return probe();
    });
  }

  /** Resolves with the match. */
  prints(pattern) {
    return this.until(`the output ${pattern}`, () => pattern.exec(this.output));
  }

  kill(signal = 'SIGKILL') {
    this.process.kill(signal);
    return this.exited;
  }
}

/** Returns a free TCP port. Like Synod's other tests, it reserves the port by binding the UDP port of the same number. */
export const freePort = async () => {
  for (let attempt = 0; attempt < MAX_PORT_ATTEMPTS; attempt++) {
    const port = randomInt(...PORT_RANGE);
    try {
      await once(createSocket('udp4').unref().bind(port, '127.0.0.1'), 'listening');
      const server = createServer().listen(port, '127.0.0.1');
      await once(server, 'listening');
      await once(server.close(), 'close');
      return port;
    } catch (error) {
      // Windows refuses the ports that Hyper-V reserves.
      if (error.code !== 'EADDRINUSE' && error.code !== 'EACCES') throw error;
    }
  }
  throw new Error('found no free port');
};

/** Resolves with the body of a successful response, and otherwise with undefined. */
export const request = (port, method, path = '/') =>
  fetch(`http://127.0.0.1:${port}${path}`, { method, headers: { connection: 'close' } })
    .then(async (response) => {
      const body = await response.text();
      return response.status === 200 ? body : undefined;
    })
    .catch(() => undefined);
