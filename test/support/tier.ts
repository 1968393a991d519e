/** True in `npm run test:deep`, which runs the same tests as CI with more seeds and the largest models. */
export const isDeep = process.env.SYNOD_TESTS === 'deep';

/** The first seed of the random searches. It is 1, so that runs are reproducible, unless `npm run test:deep -- --seed N` sets it. */
export const FIRST_SEED = Number(process.env.SYNOD_TESTS_SEED ?? 1);

/** Selects a value, such as the size of a search, by tier. */
export const byTier = <T>(usual: T, deep: T): T => (isDeep ? deep : usual);

/** Returns `usual` consecutive seeds, or `deep` seeds in `npm run test:deep`. */
export const seeds = (usual: number, deep = 4 * usual): readonly number[] =>
  Array.from({ length: byTier(usual, deep) }, (_, i) => FIRST_SEED + i);
