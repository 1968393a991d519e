/**
 * The bare loop over plain TCP: member 0 sends a record to the others, all three write it durably, and the command is done when two have.
 * Unlike `../bare-loop`, it has no client process, no ZeroMQ and no encoding, so it is the stricter lower bound. It has one caller.
 */
import { once } from 'node:events';
import { constants, openSync, writeSync, writev } from 'node:fs';
import { connect, createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import type { BareTcp, Member, MemberOptions } from './messages.js';

const HOST = '127.0.0.1';
const ACK = Buffer.of(1);

export const startBareMember = async ({ bytes }: BareTcp, { index, ports, directory }: MemberOptions): Promise<Member> => {
  const log = new RingLog(join(directory, `bare-${index}`), bytes);
  if (index === 0) return leader(log, Buffer.alloc(bytes, 'x'), ports.slice(1));
  const server = createServer({ noDelay: true }, (socket) => follow(socket, log, bytes));
  await once(server.listen(ports[index] as number, HOST), 'listening');
  return { connect: async () => 0, submit: () => Promise.reject(new Error('a follower takes no commands')) };
};

const leader = (log: RingLog, record: Buffer, ports: readonly number[]): Member => {
  const followers: Socket[] = [];
  /** The number of records that each member has written. */
  const written = [0, 0, 0];
  let sent = 0;
  let resolve = (): void => {};
  const acknowledge = (member: number, records: number): void => {
    written[member] = (written[member] as number) + records;
    if (written.filter((count) => count === sent).length >= 2) resolve();
  };
  return {
    async connect() {
      for (const [i, port] of ports.entries()) {
        const socket = connect({ host: HOST, port, noDelay: true });
        await once(socket, 'connect');
        followers.push(socket.on('data', ({ length }) => acknowledge(i + 1, length)).on('error', () => {}));
      }
      return 0;
    },
    submit: () =>
      new Promise<void>((done) => {
        resolve = done;
        sent++;
        for (const follower of followers) follower.write(record);
        log.append([record], () => acknowledge(0, 1));
      }),
  };
};

const follow = (socket: Socket, log: RingLog, recordBytes: number): void => {
  let parts: Buffer[] = [];
  let missing = recordBytes;
  socket.on('error', () => {});
  socket.on('data', (chunk: Buffer) => {
    for (let at = 0; at < chunk.length;) {
      const part = chunk.subarray(at, at + missing);
      parts.push(part);
      at += part.length;
      missing -= part.length;
      if (missing > 0) return;
      log.append(parts, () => socket.write(ACK));
      parts = [];
      missing = recordBytes;
    }
  });
};

const MIN_LOG_BYTES = 1 << 20;
const MIN_LOG_RECORDS = 16;

/** A preallocated file of equally sized records, which overwrites the oldest. Every write is durable. */
class RingLog {
  readonly #descriptor: number;
  readonly #records: number;
  #next = 0;

  constructor(
    path: string,
    private readonly recordBytes: number,
  ) {
    this.#records = Math.max(MIN_LOG_RECORDS, Math.ceil(MIN_LOG_BYTES / recordBytes));
    this.#descriptor = openSync(path, constants.O_WRONLY | constants.O_CREAT | constants.O_DSYNC);
    writeSync(this.#descriptor, Buffer.alloc(this.#records * recordBytes));
  }

  append(parts: readonly Buffer[], durable: () => void): void {
    writev(this.#descriptor, parts, (this.#next++ % this.#records) * this.recordBytes, (error) => {
      if (error) throw error;
      durable();
    });
  }
}
