/** The commits of all releases, from the first to the last. */
export const RELEASES = [
  '524464f',
  '8803312',
  '3ac3ade5',
  'd4863737',
  '10b70c20',
  '74f5653d',
  'b13e0776',
  '935859d5',
  '529466f9',
  'eec9f61d',
  '43ee0f5f',
  'ad6dedc4',
  'be8dbbf7a',
] as const;

export type Release = (typeof RELEASES)[number];

export const LAST_RELEASE = RELEASES.at(-1)!;

/** The selection for CI. Each further release needs a build of its own. */
export const FIRST_AND_LAST_RELEASE: readonly Release[] = [RELEASES[0], LAST_RELEASE];
