import type { ActorContext } from '../../actor/actor.js';
import type { ConfigPhase, InheritedMembership } from './inherited-membership.js';
import { voterKey } from './joint-quorum.js';
import { baseRoundOfPhase } from './reconfiguration-phase-numbering.js';

export interface PromisedRoundsReply {
  readonly nonce: number;
  readonly round: number;
  /**
   * The lowest fencing counter (age) that the acceptor accepts in this proposer's messages. Only for registers, where the counter rises
   * with each deleted key that the proposer is made to forget.
   */
  readonly age?: number;
  readonly by?: string | undefined;
}

export interface KnownRounds {
  used(): number;
  observeRound(round: number): void;
}

interface Survey {
  readonly term: ConfigPhase;
  /** Random id by which replies are matched to this survey of the acceptors' promised rounds, rather than to one from before a restart. */
  readonly nonce: number;
  readonly answered: Set<string>;
  round: number;
  age: number;
}

/**
 * Tracks the term (reconfiguration phase) in which a proposer may use ballots, and keeps it from reusing a round.
 *
 * After each start, and in each new term, the proposer first asks acceptors which rounds they have promised, until the replies intersect
 * every phase-1 quorum. Its own data may be a stale copy that lacks rounds it has used. If it proposed at such a round, a phase-1 quorum
 * has durably promised it, so the proposer learns of that round and picks a higher one. (`RULES.md` §1, S1.1, and §3.6)
 */
export class ConfigPhaseTracker {
  #entered: ConfigPhase | undefined;
  #survey: Survey | undefined;
  #askedAt = 0;

  /**
   * `onEntered` is called when the proposer may use ballots in a new reconfiguration phase (term). For registers, its argument is the
   * highest key-deletion counter (`ProposerFencingCounter`) that a replying acceptor requires in this proposer's messages.
   */
  constructor(
    private readonly context: ActorContext,
    private readonly members: InheritedMembership,
    private readonly log: KnownRounds,
    private readonly retryMs: number,
    /** `term` is undefined for the initial reconfiguration phase. */
    private readonly sendRequest: (node: string, nonce: number, term: number | undefined) => void,
    private readonly onEntered: (age: number) => void,
  ) {}

  /**
   * The reconfiguration phase (term) in which the proposer may use ballots. Undefined until enough acceptors of the latest phase have
   * reported their highest promised rounds, which the proposer must not reuse.
   */
  get current(): ConfigPhase | undefined {
    return this.#entered?.number === this.#latestPhase ? this.#entered : undefined;
  }

  get isSurveying(): boolean {
    return this.#survey !== undefined;
  }

  /** Surveys the acceptors of a new term. Call it whenever a round or a new membership is seen. */
  checkForNewPhase(): void {
    const number = this.#latestPhase;
    if (this.#entered?.number === number || this.#survey?.term.number === number) return;
    const { self, random, generation } = this.context;
    const term = this.members.in(number);
    const mayPropose = term !== undefined && this.members.mayPropose(self.node, generation, number);
    this.#survey = mayPropose ? { term, nonce: random.uint32(), answered: new Set(), round: 0, age: 0 } : undefined;
    this.#sendRequests();
  }

  retryIfDue(now: number): void {
    if (this.#askedAt + this.retryMs <= now) this.#sendRequests();
  }

  /** Asks the acceptors that have not replied yet which rounds they have promised. */
  #sendRequests(): void {
    if (this.#survey === undefined) return;
    this.#askedAt = this.context.now();
    const { term, nonce, answered } = this.#survey;
    for (const node of term.electorate.nodes)
      if (!term.electorate.hasAnswered(node, answered)) this.sendRequest(node, nonce, term.number || undefined);
  }

  onSurveyReply(node: string, { nonce, round, age = 0, by }: PromisedRoundsReply): void {
    const survey = this.#survey;
    if (survey === undefined || nonce !== survey.nonce) return;
    survey.answered.add(voterKey(node, by));
    survey.round = Math.max(survey.round, round);
    survey.age = Math.max(survey.age, age);
    if (!survey.term.electorate.meetsEveryPhase1(survey.answered)) return;
    this.#survey = undefined;
    this.#entered = survey.term;
    this.log.observeRound(Math.max(survey.round, baseRoundOfPhase(survey.term.number)));
    if (this.current === undefined) this.checkForNewPhase();
    else this.onEntered(survey.age);
  }

  /** A term is known to have started from the membership, or because one of its rounds has been seen. */
  get #latestPhase(): number {
    return Math.max(this.members.settled, this.members.termOf({ round: this.log.used() }));
  }
}
