import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { freePorts } from '../../../packages/redis-store/src/cluster/reserve-ports.js';
import { bulk } from './raw-client.js';

const CONNECT_ATTEMPTS = 1000;

/** Parses one RESP2 reply into the form of `plain`. Undefined if it is incomplete. */
const parse = (text: string, start: number): readonly [reply: unknown, end: number] | undefined => {
  const lineEnd = text.indexOf('\r\n', start);
  if (lineEnd < 0) return undefined;
  const [kind, line] = [text[start], text.slice(start + 1, lineEnd)];
  let end = lineEnd + 2;
  if (kind === '+') return [line, end];
  if (kind === '-') return [`(error) ${line}`, end];
  if (kind === ':') return [Number.isSafeInteger(Number(line)) ? Number(line) : BigInt(line), end];
  const length = Number(line);
  if (length < 0) return [null, end];
  if (kind === '$') return text.length < end + length + 2 ? undefined : [text.slice(end, end + length), end + length + 2];
  const items: unknown[] = [];
  while (items.length < length) {
    const item = parse(text, end);
    if (item === undefined) return undefined;
    items.push(item[0]);
    end = item[1];
  }
  return [items, end];
};

/** A real `redis-server` on loopback that persists nothing, with a client that keeps all 64 bits of integer replies. */
export class ReferenceRedis {
  readonly #pending: { resolve(reply: unknown): void; reject(error: Error): void }[] = [];
  #received = '';
  /** Whether it is older than 7.2, the version that the store follows. */
  isOlder = false;

  private constructor(
    private readonly server: ChildProcess,
    private readonly socket: Socket,
  ) {
    socket.setNoDelay().setEncoding('latin1');
    socket.on('data', (text: string) => {
      this.#received += text;
      for (let next = parse(this.#received, 0); next !== undefined; next = parse(this.#received, 0)) {
        this.#received = this.#received.slice(next[1]);
        this.#pending.shift()?.resolve(next[0]);
      }
    });
    socket.on('close', () => {
      for (const { reject } of this.#pending.splice(0)) reject(new Error('redis-server closed the connection'));
    });
  }

  static async start(): Promise<ReferenceRedis> {
    const [port] = (await freePorts(1)) as [number];
    const server = spawn('redis-server', ['--port', `${port}`, '--bind', '127.0.0.1', '--save', ''], { stdio: 'ignore' });
    await once(server, 'spawn');
    for (let attempt = 0; attempt < CONNECT_ATTEMPTS; attempt++) {
      const socket = connect(port, '127.0.0.1');
      const failure = await once(socket, 'connect').catch((error: Error) => error);
      if (failure instanceof Error) {
        await sleep(20);
        continue;
      }
      const redis = new ReferenceRedis(server, socket);
      redis.isOlder = /redis_version:(6\.|7\.0)/.test(String(await redis.send('INFO', 'server')));
      return redis;
    }
    server.kill();
    throw new Error('redis-server does not accept connections');
  }

  /** Commands that are sent in the same tick share one write. */
  send(...words: readonly string[]): Promise<unknown> {
    return new Promise((resolve, reject) => {
      this.#pending.push({ resolve, reject });
      this.socket.cork();
      process.nextTick(() => this.socket.uncork());
      this.socket.write(bulk(...words), 'latin1');
    });
  }

  /** Runs a command within MULTI, where it never blocks. */
  async sendWithoutBlocking(...words: readonly string[]): Promise<unknown> {
    const [, queued, replies] = await Promise.all([this.send('MULTI'), this.send(...words), this.send('EXEC')]);
    return Array.isArray(replies) ? replies[0] : queued;
  }

  async stop(): Promise<void> {
    this.socket.destroy();
    if (this.server.exitCode !== null || this.server.signalCode !== null) return;
    const exited = once(this.server, 'exit');
    this.server.kill('SIGKILL');
    await exited;
  }
}
