import type { ActorContext } from '../../actor/actor.js';
import { baseRoundOfPhase } from './config-phase.js';
import { voterKey } from './joint-quorum.js';
import type { ConfigPhase, PhaseMembers } from './phase-members.js';

/** An acceptor's reply about the rounds that it has promised. */
export interface PromisedRoundsReply {
  readonly nonce: number;
  /** The highest round that the acceptor has promised. */
  readonly round: number;
  /** The min age that the acceptor accepts from this proposer, in protocols that use ages. */
  readonly age?: number;
  readonly by?: string | undefined;
}

/** The rounds that a proposer has used or seen. */
export interface KnownRounds {
  used(): number;
  seen(round: number): void;
}

interface Survey {
  readonly term: ConfigPhase;
  /** Identifies this survey in replies. No earlier incarnation has used it. */
  readonly nonce: number;
  readonly answered: Set<string>;
  round: number;
  age: number;
}

/**
 * Tracks the term in which a proposer may use ballots. Before its first ballot in an incarnation, and in each term, the proposer asks
 * enough acceptors to intersect every phase-1 quorum which rounds they have promised. Its own data may be a stale copy that lacks rounds it
 * has used. If it proposed at such a round, a phase-1 quorum has durably promised it, so the proposer learns of that round and picks a
 * higher one. (`RULES.md` §1, S1.1, and §3.6)
 */
export class ProposerPhase {
  #entered: ConfigPhase | undefined;
  #survey: Survey | undefined;
  #askedAt = 0;

  /** `entered` is called when the proposer may use ballots in a new term, with the highest age that any acceptor requires. */
  constructor(
    private readonly context: ActorContext,
    private readonly members: PhaseMembers,
    private readonly log: KnownRounds,
    private readonly retry: number,
    /** Asks an acceptor for its `PromisedRoundsReply`. `term` is undefined for the first term. */
    private readonly question: (node: string, nonce: number, term: number | undefined) => void,
    private readonly entered: (age: number) => void,
  ) {}

  /**
   * The term in which the proposer may use ballots. Undefined before it enters its first term, and while it knows of a later one that it
   * has not entered yet.
   */
  get current(): ConfigPhase | undefined {
    return this.#entered?.number === this.#latest ? this.#entered : undefined;
  }

  get isAsking(): boolean {
    return this.#survey !== undefined;
  }

  /** Checks whether a new term has started, and if so surveys its acceptors. Call it whenever a round or a new membership is seen. */
  look(): void {
    const number = this.#latest;
    if (this.#entered?.number === number || this.#survey?.term.number === number) return;
    const { self, random, generation } = this.context;
    const term = this.members.in(number);
    const mayPropose = term !== undefined && this.members.mayPropose(self.node, generation, number);
    this.#survey = mayPropose ? { term, nonce: random.uint32(), answered: new Set(), round: 0, age: 0 } : undefined;
    this.#ask();
  }

  /** Repeats the survey request once `retry` has elapsed. Called by a timer. */
  askAgain(now: number): void {
    if (this.#askedAt + this.retry <= now) this.#ask();
  }

  /** Sends the survey request to the acceptors that have not replied. */
  #ask(): void {
    if (this.#survey === undefined) return;
    this.#askedAt = this.context.now();
    const { term, nonce, answered } = this.#survey;
    for (const node of term.electorate.nodes)
      if (!term.electorate.hasAnswered(node, answered)) this.question(node, nonce, term.number || undefined);
  }

  surveyed(node: string, { nonce, round, age = 0, by }: PromisedRoundsReply): void {
    const survey = this.#survey;
    if (survey === undefined || nonce !== survey.nonce) return;
    survey.answered.add(voterKey(node, by));
    survey.round = Math.max(survey.round, round);
    survey.age = Math.max(survey.age, age);
    if (!survey.term.electorate.meetsEveryPhase1(survey.answered)) return;
    this.#survey = undefined;
    this.#entered = survey.term;
    this.log.seen(Math.max(survey.round, baseRoundOfPhase(survey.term.number)));
    if (this.current === undefined) this.look();
    else this.entered(survey.age);
  }

  /** The latest term that is known to have started. */
  get #latest(): number {
    return Math.max(this.members.settled, this.members.termOf({ round: this.log.used() }));
  }
}
