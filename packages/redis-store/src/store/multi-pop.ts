import { checkTimeout } from './blocking-timeouts.js';
import type { Collection, CollectionClass } from './collections/collection.js';
import type { StoreCommand } from './command-definition.js';
import { parseInteger } from './integers.js';
import type { Keyspace } from './keyspace.js';
import { Failure, type Reply, SYNTAX_ERROR, type Words } from './reply.js';

/**
 * Builds `LMPOP numkeys key … end [COUNT n]` and `BLMPOP timeout numkeys …`, or ZMPOP and BZMPOP, which pop from the first key that exists.
 * `ends` matches the valid ends. Any blocking happens in the Redis server.
 */
export const multiPopCommands = (
  type: CollectionClass<Collection>,
  ends: RegExp,
  pop: (keys: Keyspace, key: string, end: string, count: number) => Reply,
): readonly [plain: StoreCommand['run'], blocking: StoreCommand['run']] => {
  const run = (keys: Keyspace, [amount, ...words]: Words, timeout: string): Reply => {
    const number = parseInteger(amount!);
    if (number === undefined || number < 1) return new Failure('ERR numkeys should be greater than 0');
    const [end = '', option, countText, ...rest] = words.slice(Number(number));
    if (!ends.test(end) || rest.length > 0 || (option !== undefined && (!/^COUNT$/i.test(option) || countText === undefined)))
      return SYNTAX_ERROR;
    const count = countText === undefined ? 1 : parseInteger(countText);
    if (count === undefined || count < 1) return new Failure('ERR count should be greater than 0');
    const badTimeout = checkTimeout(timeout);
    if (badTimeout !== undefined) return badTimeout;
    const key = words.slice(0, Number(number)).find((each) => keys.collection(type, each) !== undefined);
    if (key === undefined) return null;
    const popped = pop(keys, key, end, Number(count));
    return popped instanceof Failure ? popped : [key, popped];
  };
  return [(keys, args) => run(keys, args, '0'), (keys, args) => run(keys, args.slice(1), args[0]!)];
};
