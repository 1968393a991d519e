import type { ActorContext } from '../../../actor/actor.js';
import type { Peers } from '../leader/peers.js';
import type { CanExecute } from '../messages.js';
import type { Placement } from '../placement.js';

/** Time in ms after which a learner's announcement expires. The learner repeats it within half that time. */
const ANNOUNCEMENT_TTL_MS = 10_000;

/** Tracks which state machine versions the learners' programs support, while some support a version that is not active yet. */
export class VersionTracker {
  constructor(
    private readonly context: Pick<ActorContext, 'now' | 'pulseOf'>,
    private readonly roster: Pick<Placement, 'learners'>,
    private readonly peers: Peers,
  ) {}

  told(node: string, { version, waits }: CanExecute): void {
    this.peers.of(node).program = { version, waits, at: this.context.now(), life: this.#lifeOf(node) };
  }

  /** The newest version that all learners have recently announced. */
  get common(): number {
    return Math.min(...this.#known);
  }

  /** True if all learners support the same versions, according to their announcements. */
  get areSame(): boolean {
    return Math.max(...this.#known) === this.common;
  }

  /** True if some learner wants the switch to wait for an operator's approval. */
  get waits(): boolean {
    return [...this.peers.all].some(([, { program }]) => program?.waits);
  }

  /** Returns the node's incarnation. A node that has restarted may run an older program. */
  #lifeOf(node: string): number | undefined {
    return this.context.pulseOf?.(node)?.life;
  }

  get #known(): readonly number[] {
    const since = this.context.now() - ANNOUNCEMENT_TTL_MS;
    return this.roster.learners.map((node) => {
      const { program } = this.peers.of(node);
      return program !== undefined && program.at >= since && program.life === this.#lifeOf(node) ? program.version : 1;
    });
  }
}
