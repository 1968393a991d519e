import { nodeProcess } from '../../node-process.js';
import { replaceNamedImports } from './command-globals.js';

const converters = new Set<(value: unknown) => unknown>();

/**
 * Makes `isDeepStrictEqual` of `node:util` compare what `toOrdinary` returns, which must leave other data as it is. In a call without
 * `BuiltInAccess`, it would otherwise silently find records unequal to literals, because it checks their `constructor`.
 */
export const convertForDeepEqual = (toOrdinary: (value: unknown) => unknown): void => {
  const util = nodeProcess()?.getBuiltinModule?.('node:util');
  if (util === undefined || converters.has(toOrdinary)) return;
  converters.add(toOrdinary);
  const isEqual = util.isDeepStrictEqual;
  util.isDeepStrictEqual = (a, b, ...options) => {
    if (isEqual(a, b, ...options)) return true;
    const [first, second] = [toOrdinary(a), toOrdinary(b)];
    return (first !== a || second !== b) && isEqual(first, second, ...options);
  };
  replaceNamedImports();
};
