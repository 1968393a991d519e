import type { View } from '../cluster/view.js';

/** The severity levels of a finding, most severe first. */
export const WEIGHTS = ['nothing commits', 'may soon', 'slow', 'note'] as const;
export type Weight = (typeof WEIGHTS)[number];

/** A problem that `synod why` has diagnosed. */
export interface Finding {
  /** A stable, machine-readable identifier. */
  readonly code: string;
  readonly weight: Weight;
  /** The problem and its cause, in full sentences. */
  readonly text: string;
  /** The remedy, in full sentences. */
  readonly advice: string;
  /** A summary of a few words, printed after a node's name in the status table. */
  readonly short: string;
  /** The affected nodes. */
  readonly nodes: readonly string[];
  readonly groups?: readonly string[];
}

/** A diagnostic check: returns the problems of one kind that it finds in a view of the cluster. */
export type Check = (view: View) => readonly Finding[];

/** Groups keys by their value. */
export const together = <Key, Value>(pairs: Iterable<readonly [Key, Value]>): ReadonlyMap<Value, readonly Key[]> => {
  const keys = new Map<Value, Key[]>();
  for (const [key, value] of pairs) keys.set(value, [...(keys.get(value) ?? []), key]);
  return keys;
};
