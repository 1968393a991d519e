import { SettingsCheck } from '@synod/core/consensus';

/** The settings that Fast Paxos adds to a log. Times are in ms. */
export interface FastOptions {
  /**
   * Time in ms that a slot may stay undecided before the coordinator intervenes, if it or a later slot has a vote. Doubles after each
   * intervention.
   */
  readonly timeout: number;
  /** Max collision rate over recent slots, above 0 and up to 1. Above this rate, only the coordinator proposes for a while. */
  readonly collisions: number;
  /**
   * Time in ms for which the fast path stays disabled after a fallback, so that only the coordinator proposes. Doubles each time that the
   * pause did not help, up to a factor of sixteen.
   */
  readonly holdOff: number;
  /**
   * Number of fast rounds (steps) per ballot, from 1 to 8. Must be the same on all nodes. In the first, acceptors vote for proposers'
   * entries. In each further one, they try to resolve a collision themselves, before the coordinator does (uncoordinated recovery, Fast
   * Paxos §3.2). That saves a message delay if all acceptors receive the same votes, and costs a message for each pair of acceptors.
   */
  readonly steps: number;
  /**
   * Size from which proposers send a batch to the leader, and the default `FastMode` closes the fast path. With a custom `FastMode`,
   * proposers apply it only if it is set explicitly.
   */
  readonly largeBatchBytes?: number;
}

/** The Fast Paxos settings as users give them. All have a default. */
export type FastSettings = Partial<FastOptions>;

export const FAST_DEFAULTS: Required<FastSettings> = {
  timeout: 100,
  collisions: 0.25,
  holdOff: 2000,
  steps: 1,
  largeBatchBytes: 64 * 1024,
};

const MAX_STEPS = 8;

const check = new SettingsCheck('fastPaxos.fast', ['timeout', 'collisions', 'holdOff']);

/** Validates the options and applies the defaults. Throws `ConfigurationError` (`BAD_OPTION`), naming the invalid option. */
export const withFastDefaults = (given: FastSettings): Required<FastOptions> => {
  const merged = check.withDefaults(given, FAST_DEFAULTS);
  if (merged.collisions > 1) check.refuse(`collisions is ${merged.collisions}; it must be a fraction above 0 and at most 1`);
  if (merged.steps > MAX_STEPS) check.refuse(`steps is ${merged.steps}; it must be a whole number from 1 to ${MAX_STEPS}`);
  return merged;
};
