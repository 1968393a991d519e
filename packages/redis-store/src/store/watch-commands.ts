import { ALL_KEYS, KEYS_AND_VALUES, type StoreCommand, storeCommandsOf } from './command-definition.js';

const transactions = storeCommandsOf('transactions');

/** The store command behind WATCH. Returns the versions of the keys, which the client's EXEC later sends back. */
export const WATCH_KEYS: StoreCommand = transactions(
  76,
  'WATCH',
  -2,
  'write',
  ALL_KEYS,
  (keys, args) => args.map((key) => keys.watches.watch(key, keys.get(key) !== undefined, keys.time)),
  'versions of keys',
);

/**
 * The store command with which EXEC checks watched keys: returns 1 if all keys still have the given versions. Such calls come first in a
 * transaction, and decide whether the others run.
 */
export const CHECK_KEYS: StoreCommand = transactions(
  77,
  'CHECK',
  -3,
  'write',
  KEYS_AND_VALUES,
  (keys, args) => {
    for (let i = 0; i < args.length; i += 2)
      if (!keys.watches.isUnchanged(args[i]!, Number(args[i + 1]), keys.get(args[i]!) !== undefined, keys.time)) return 0;
    return 1;
  },
  'whether keys still have these versions',
);
