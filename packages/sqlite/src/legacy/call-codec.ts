import type { Codec } from '@synod/core';
import { commandCodec, isMarked, oldFormatError, unmarked } from '../command-codec.js';

/*
 * From log format 8 on, replicas checksum the rows of a named write instead of its statements, and limit recursion. All of them must switch
 * at the same slot, which is the first with the prefix byte of that format. If an older log refuses the prefix, the client resends a named
 * call without it.
 */

/** Time in ms for which named calls omit the prefix byte, after the log has refused it. */
const UNMARKED_MS = 600_000;

const firstOfMarkedBatch = new WeakSet<object>();

/**
 * True if the command shows that the log has reached format 8 (row checksums and recursion limits): it is the first of a batch that carried
 * that format's prefix byte.
 */
export const provesFormat8 = (command: object): boolean => firstOfMarkedBatch.has(command);

/** Returns the codec of a log that holds named calls as well as SQL statements. */
export const callCodec = <Command extends object>(): Codec<Command> => {
  const codec = commandCodec<Command>();
  let refusedAt = Number.NEGATIVE_INFINITY;
  const encode = (command: Command, maxBytes?: number): Uint8Array => {
    const bytes = codec.encode(command, maxBytes);
    return Array.isArray(command) && performance.now() - refusedAt < UNMARKED_MS ? unmarked(bytes) : bytes;
  };
  return {
    encode,
    decode: codec.decode,
    batch: {
      join: codec.batch.join,
      encodeAll: (commands) => codec.batch.join(commands.map((command) => encode(command))),
      decodeAll: (bytes) => {
        const commands = codec.batch.decodeAll(bytes);
        if (isMarked(bytes) && commands[0] instanceof Object) firstOfMarkedBatch.add(commands[0]);
        return commands;
      },
    },
    olderLogs: {
      ...codec.olderLogs,
      downgrade: (bytes) => {
        if (!Array.isArray(codec.decode(bytes))) throw oldFormatError();
        refusedAt = performance.now();
        return unmarked(bytes);
      },
    },
  };
};
