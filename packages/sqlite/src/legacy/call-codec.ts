import type { Codec } from '@synod/core';
import { commandCodec, isMarked } from '../command-codec.js';

/*
 * From log format 8 on, replicas checksum the rows of a named write instead of its statements, and limit recursion. All of them must switch
 * at the same slot, which is the first with the prefix byte of that format.
 */

const firstOfMarkedBatch = new WeakSet<object>();

/**
 * True if the command shows that the log has reached format 8 (row checksums and recursion limits): it is the first of a batch that carried
 * that format's prefix byte.
 */
export const provesFormat8 = (command: object): boolean => firstOfMarkedBatch.has(command);

/** Returns the codec of a log that holds named calls as well as SQL statements. */
export const callCodec = <Command extends object>(): Codec<Command> => {
  const codec = commandCodec<Command>();
  const decodeAll = (bytes: Uint8Array): readonly Command[] => {
    const commands = codec.batch.decodeAll(bytes);
    if (isMarked(bytes) && commands[0] instanceof Object) firstOfMarkedBatch.add(commands[0]);
    return commands;
  };
  return { ...codec, batch: { ...codec.batch, decodeAll } };
};
