/** True in `npm run test:deep`, which runs the long tests with the largest searches. */
export const isDeep = process.env.SYNOD_TESTS === 'deep';

/** True in `npm run test:long` and `npm run test:deep`. */
export const isLong = isDeep || process.env.SYNOD_TESTS === 'long';

/** The size of a search in `npm test`, `npm run test:long` and `npm run test:deep`. */
export const histories = (quick: number, long: number, deep = long): number => {
  if (isDeep) return deep;
  return isLong ? long : quick;
};

/** Selects each `every`th case in `npm test`, and all cases in the long tests. */
export const part = <T>(all: readonly T[], every: number): readonly T[] => (isLong ? all : all.filter((_, i) => i % every === 0));

/** Returns the seeds from 1 to `histories(quick, long, deep)`. */
export const seeds = (quick: number, long: number, deep = long): readonly number[] =>
  Array.from({ length: histories(quick, long, deep) }, (_, i) => i + 1);
