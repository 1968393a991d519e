import { type Codec, RefusedError } from '@synod/core';
import { plainData } from '@synod/core/consensus';

/*
 * Log format 8 changes how commands are executed: replicas checksum rows instead of statements, and limit recursion. All replicas must
 * switch at the same slot, but the releases that introduced it did not pass the format to a state machine. Clients therefore prefix commands with a byte that no MessagePack
 * value starts with. Under an older format every replica refuses such a command, and the client resends a named call without the prefix.
 */

const FORMAT_8_MARK = 0xc1;
/**
 * Time in ms for which write calls omit the prefix byte that requests log format 8 (row checksums and recursion limits), after a log in an
 * older format has refused that prefix.
 */
const UNMARKED_MS = 600_000;

const firstOfMarkedBatch = new WeakSet<object>();

/**
 * True if the command shows that the log has reached format 8 (row checksums and recursion limits): it is the first of a batch that carried
 * that format's prefix byte.
 */
export const provesFormat8 = (command: object): boolean => firstOfMarkedBatch.has(command);

const isMarked = (bytes: Uint8Array): boolean => bytes[0] === FORMAT_8_MARK;

const unmarked = (bytes: Uint8Array): Uint8Array => (isMarked(bytes) ? bytes.subarray(1) : bytes);

const marked = (bytes: Uint8Array): Uint8Array => {
  const result = new Uint8Array(1 + bytes.length);
  result[0] = FORMAT_8_MARK;
  result.set(bytes, 1);
  return result;
};

export const commandCodec = <Command extends object>(): Codec<Command> => {
  const plain = plainData<Command>('command');
  const batch = plain.batch as NonNullable<typeof plain.batch>;
  let refusedAt = Number.NEGATIVE_INFINITY;
  const encode = (command: Command, maxBytes?: number): Uint8Array => {
    const bytes = plain.encode(command, maxBytes);
    return Array.isArray(command) && performance.now() - refusedAt < UNMARKED_MS ? bytes : marked(bytes);
  };
  const join = (encoded: readonly Uint8Array[]): Uint8Array =>
    encoded.some(isMarked) ? marked(batch.join(encoded.map(unmarked))) : batch.join(encoded);
  return {
    encode,
    decode: (bytes) => plain.decode(unmarked(bytes)),
    batch: {
      join,
      encodeAll: (commands) => join(commands.map((command) => encode(command))),
      decodeAll: (bytes) => {
        const commands = batch.decodeAll(unmarked(bytes));
        if (isMarked(bytes) && commands[0] instanceof Object) firstOfMarkedBatch.add(commands[0]);
        return commands;
      },
    },
    olderLogs: {
      codec: plain as Codec<unknown>,
      cannotHold: isMarked,
      downgrade: (bytes) => {
        if (!Array.isArray(plain.decode(unmarked(bytes))))
          throw new RefusedError(
            'OLD_NODES',
            'statements need log format 8. Run this version of Synod on every node, then call node.of(database.group).upgrade(). Nothing was written',
          );
        refusedAt = performance.now();
        return unmarked(bytes);
      },
    },
  };
};
