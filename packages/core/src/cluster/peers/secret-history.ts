/** A history keeps this many dropped secrets, the newest ones. */
const MAX_DROPPED = 16;

/** The fingerprints of the secrets that a node has, and of those that it once had. */
export interface SecretHistory {
  readonly current: readonly string[];
  readonly dropped: readonly string[];
}

/** Returns the history of a node that has `current` now, and had the secrets of `earlier` before. */
export const secretHistoryOf = (current: readonly string[], ...earlier: readonly (readonly string[] | undefined)[]): SecretHistory => ({
  current,
  dropped: [...new Set(earlier.flatMap((each) => each ?? []))].filter((each) => !current.includes(each)).slice(-MAX_DROPPED),
});
