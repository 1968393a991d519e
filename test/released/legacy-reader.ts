import { state } from '@synod/core';

/**
 * Returns the options with which a build's `state` takes a read function: `query` for a release, as its data was recorded, and what the
 * changelog puts in its place for the current code.
 */
export const legacyReader = <Read>(stateOfBuild: unknown, read: Read): { readonly read: Read } =>
  (stateOfBuild === state ? { read, legacyInitial: true } : ({ query: read } as object)) as { readonly read: Read };
