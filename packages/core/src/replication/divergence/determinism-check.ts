import type { Replica } from '../replica.js';
import type { Difference } from './first-difference.js';

/** The likely reason why a replica's state differs from the others', as found by replaying its last commands. */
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
  readonly #firstReplay: Replica | undefined;

  /**
   * `state` is a copy of the replica that is suspected of having diverged. `replay` builds a new replica by running that replica's last
   * commands again on the state before them (`Replica.prepareReplay`).
   */
  constructor(
    private readonly state: Replica,
    private readonly replay: () => Replica,
  ) {
    this.#firstReplay = this.#tryReplay();
  }

  /**
   * Replays the commands a second time, and returns the likely cause of the divergence, or undefined if the check is inconclusive. Read it
   * a few ms after construction, so that commands that read a clock get a different time than in the first replay.
   */
  get cause(): DivergenceCause | undefined {
    const secondReplay = this.#tryReplay();
    if (this.#firstReplay === undefined || secondReplay === undefined) return undefined;
    const { is, first } = this.#firstReplay.compareWith(secondReplay);
    if (is === 'other') return { by: 'apply', first };
    const found = this.state.compareWith(secondReplay);
    if (is === 'unknown' || found.is === 'unknown') return undefined;
    return found.is === 'same' ? { by: 'commands' } : { by: 'other code', first: found.first };
  }

  /**
   * Builds a new replica by replaying the diverged replica's last commands. Returns undefined if the state machine throws, which can happen
   * if it depends on data outside its state that has since changed.
   */
  #tryReplay(): Replica | undefined {
    try {
      return this.replay();
    } catch {
      return undefined;
    }
  }
}
