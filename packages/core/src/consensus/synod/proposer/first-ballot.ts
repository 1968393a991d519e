import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import { PromiseSurvey } from '../../promise-survey.js';
import type { QuorumSystem } from '../../quorum.js';
import type { Probe, ProbeTimer } from '../messages.js';

/**
 * Holds back the first ballot of a proposer's incarnation until its `PromiseSurvey` is done. If the node also has an acceptor, that
 * acceptor must have replied. On a stale data copy it may never be allowed to, so no ballot is started in vain.
 */
export class FirstBallot {
  readonly #survey: PromiseSurvey<Probe>;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<Probe | ProbeTimer>,
    private readonly quorum: QuorumSystem,
    private readonly retry: number,
  ) {
    this.#survey = new PromiseSurvey<Probe>(context, effects, quorum, (nonce) => ({ kind: 'probe', nonce }));
  }

  /** True if the proposer may take a ballot. */
  get mayBeTaken(): boolean {
    const { node } = this.context.self;
    if (this.quorum.members.includes(node) && !this.#survey.has(node)) return false;
    return this.#survey.done;
  }

  /** Probes the acceptors that have not replied, and sets the retry timer. */
  ask(): void {
    if (this.mayBeTaken) return;
    this.#survey.ask();
    this.effects.startTimer('probe', this.retry, { kind: 'probeTimer' });
  }

  /** Records an acceptor's reply to the probe. Returns false if the reply was meant for an earlier incarnation. */
  answered(node: string, nonce: number): boolean {
    if (!this.#survey.answered(node, nonce)) return false;
    if (this.mayBeTaken) this.effects.stopTimer('probe');
    return true;
  }
}
