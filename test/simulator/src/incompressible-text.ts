import { SeededRandom } from '@synod/core/simulation';

/** Returns text that holds `bytes` of random data, so that a draft with it stays large when it is compressed. */
export const incompressibleText = (seed: number, bytes: number): string => {
  const random = new SeededRandom(seed);
  return Array.from({ length: bytes / 4 }, () => random.uint32().toString(36)).join('');
};
