import type { Replica } from '../replica.js';
import type { Difference } from './first-difference.js';

/** The cause of a replica's state, as far as replaying its last commands can determine it. */
export interface DivergenceCause {
  /**
   * The verdict of the replay:
   * - `apply`: the same commands produce a different state each time.
   * - `other code`: they always produce the same state, but not the replica's.
   * - `commands`: they produce the replica's state.
   */
  readonly by: 'apply' | 'other code' | 'commands';
  /** The first difference between the replayed state and the replica's state or, for `apply`, between the two replays. */
  readonly first?: Difference | undefined;
}

/** Determinism check: replays a replica's last commands twice on separate replicas, to find out whether they account for its state. */
export class DeterminismCheck {
  readonly #once: Replica | undefined;

  /** `state` is a copy of the replica. For `repeat`, see `Replica.repeated`. */
  constructor(
    private readonly state: Replica,
    private readonly repeat: () => Replica,
  ) {
    this.#once = this.#repeated();
  }

  /**
   * Runs the second replay and returns the cause, or undefined if the check is inconclusive. Read it a few ms after construction, so that
   * clocks have advanced.
   */
  get cause(): DivergenceCause | undefined {
    const again = this.#repeated();
    if (this.#once === undefined || again === undefined) return undefined;
    const { is, first } = this.#once.likenessTo(again);
    if (is === 'other') return { by: 'apply', first };
    const found = this.state.likenessTo(again);
    if (is === 'unknown' || found.is === 'unknown') return undefined;
    return found.is === 'same' ? { by: 'commands' } : { by: 'other code', first: found.first };
  }

  /**
   * Replays the commands. Returns undefined if the state machine throws, which can happen if it depends on data outside its state that has
   * since changed.
   */
  #repeated(): Replica | undefined {
    try {
      return this.repeat();
    } catch {
      return undefined;
    }
  }
}
