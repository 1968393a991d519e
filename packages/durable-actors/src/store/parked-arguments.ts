import { deserialize, serialize } from 'node:v8';
import { StorageError } from '@synod/core';
import type { ScratchBlock, ScratchSpace } from './file/key-value-file.js';
import type { StoredMessage } from './message-table.js';

/** Snapshots and turns share a message, so only the garbage collector finds its last use. */
const blocks = new FinalizationRegistry<ScratchBlock>((block) => block.release());

const readerOf = (block: ScratchBlock) => (): string => {
  const bytes = block.read();
  if (bytes !== undefined) return deserialize(bytes);
  throw new StorageError('STORAGE_FAILED', 'the arguments of a message cannot be read from the disk. Check the disk, and restart the node');
};

/** Returns an equal message that reads its `args` from the disk on each use, or the message itself if the disk has no room. */
export const withParkedArguments = (message: StoredMessage, scratch: ScratchSpace): StoredMessage => {
  const { args } = message;
  const block = scratch.write(serialize(args));
  if (block === undefined) return message;
  const properties = { args: { get: readerOf(block), enumerable: true }, parkedCharacters: { value: args.length } };
  const parked = Object.defineProperties({ ...message, args: '' }, properties);
  blocks.register(parked, block);
  return parked;
};
