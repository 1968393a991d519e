import type { DataType } from './data-types.js';

let isLegacy = false;

/**
 * Runs code that encodes and decodes for a log below format 12, whose nodes may know neither `Float16Array` nor `Temporal`. The codecs that
 * check their input refuse these types, and no codec decodes them. Plain MessagePack truncates a `Float16Array`, as it did in those logs.
 */
export const withLegacyTypes = <Result>(run: () => Result): Result => {
  const outer = isLegacy;
  isLegacy = true;
  try {
    return run();
  } finally {
    isLegacy = outer;
  }
};

export const usesLegacyTypes = (): boolean => isLegacy;

export const isFormat12Type = (type: DataType): boolean => type === 'Float16Array' || type.startsWith('Temporal.');
