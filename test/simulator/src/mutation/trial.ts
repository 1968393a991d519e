import type { Schedule } from '../explore/task.js';
import type { ProfileName } from './profiles.js';

type Cluster = Omit<Schedule, 'steps'>;

/** A history with load and random faults. */
export interface RandomHistory extends Cluster {
  readonly profile: ProfileName;
}

/** A reproducible run of the simulator. */
export type Scenario = RandomHistory | Schedule;

/** A run with some mutants active. */
export interface Trial {
  readonly active: readonly string[];
  /** For a cluster alone, the next walk of a search like that of `npm run explore` is drawn. */
  readonly scenario: Scenario | Cluster;
  /** The names of the only invariants to check in a random history. Default: all. */
  readonly only?: readonly string[];
}

/**
 * The result of a trial. `undecided` means that the history did not end in virtual time, and `hung` that it did not end in real time.
 * `threw` means that the simulator, and not a node, threw an error. `died` means that the process exited.
 */
export type Outcome =
  | { readonly verdict: 'passed'; readonly hash: string }
  | { readonly verdict: 'violated'; readonly invariant: string; readonly message: string; readonly scenario: Scenario }
  | { readonly verdict: 'undecided' | 'hung' | 'threw' | 'died'; readonly message: string };
