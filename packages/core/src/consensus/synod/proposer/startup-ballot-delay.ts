import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import { PromiseSurvey } from '../../promise-survey.js';
import type { QuorumSystem } from '../../quorum.js';
import type { ProbeTimer, PromisedBallotRequest } from '../messages.js';

/**
 * Delays a proposer's first ballot after startup until enough acceptors have reported their promises (`PromiseSurvey`). If the node also
 * has an acceptor, that one must have replied too. An acceptor started from a stale copy of its data may never be allowed to reply, and its
 * node then starts no futile ballots.
 */
export class StartupBallotDelay {
  readonly #survey: PromiseSurvey<PromisedBallotRequest>;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<PromisedBallotRequest | ProbeTimer>,
    private readonly quorum: QuorumSystem,
    private readonly retryMs: number,
  ) {
    this.#survey = new PromiseSurvey<PromisedBallotRequest>(context, effects, quorum, (nonce) => ({ kind: 'probe', nonce }));
  }

  /** True if the proposer may take a ballot. */
  get mayBeTaken(): boolean {
    const { node } = this.context.self;
    if (this.quorum.members.includes(node) && !this.#survey.has(node)) return false;
    return this.#survey.done;
  }

  /** Probes the acceptors that have not replied, and sets the retry timer. */
  sendProbes(): void {
    if (this.mayBeTaken) return;
    this.#survey.queryAcceptors();
    this.effects.startTimer('probe', this.retryMs, { kind: 'probeTimer' });
  }

  /** Records an acceptor's reply to the probe. Returns false if the reply was meant for an earlier incarnation. */
  answered(node: string, nonce: number): boolean {
    if (!this.#survey.recordResponse(node, nonce)) return false;
    if (this.mayBeTaken) this.effects.stopTimer('probe');
    return true;
  }
}
