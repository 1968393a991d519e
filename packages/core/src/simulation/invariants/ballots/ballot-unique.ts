import type { TraceEvent } from '../../../actor/effect.js';
import { type Ballot, formatBallot, sameBallot } from '../../../consensus/ballot.js';
import type { Invariant, Observer, Report } from '../../../consensus/simulation-observer-types.js';
import type { ConsensusEvent } from '../../../consensus/trace-events.js';

/**
 * BallotUnique (Lamport, The Part-Time Parliament, §2.1, B1; `RULES.md` §1): only the owner of a ballot campaigns with it, and only in one
 * incarnation. Once an acceptor has received the ballot, no later incarnation may use it. After a crash before that point, it may be
 * reused.
 */
export const ballotUnique: Invariant = { name: 'BallotUnique', watch: (report) => new BallotUnique(report) };

class BallotUnique implements Observer {
  readonly traces = ['stand', 'propose', 'promise', 'vote'];
  /** For each node, the round numbers of its ballots that have reached an acceptor, and so must not be reused after a restart. */
  readonly #used = new Map<string, Set<number>>();
  /** For each node, the last ballot with which it has tried to become leader since it last started. */
  readonly #campaignBallots = new Map<string, Ballot>();

  constructor(private readonly report: Report) {}

  booted(node: string): void {
    this.#campaignBallots.delete(node);
  }

  traced(node: string, traced: TraceEvent): void {
    const event = traced as ConsensusEvent;
    switch (event.event) {
      case 'stand':
        this.#onCampaign(node, event.ballot);
        break;
      case 'propose': {
        const campaignBallot = this.#campaignBallots.get(node);
        if (campaignBallot === undefined || !sameBallot(campaignBallot, event.ballot))
          this.report(`${node} proposes at ballot ${formatBallot(event.ballot)}, with which it has not campaigned since it started`);
        break;
      }
      case 'promise':
      case 'vote':
        this.#usedBy(event.ballot.node).add(event.ballot.round);
        break;
    }
  }

  #onCampaign(node: string, ballot: Ballot): void {
    if (ballot.node !== node) this.report(`${node} campaigns with ballot ${formatBallot(ballot)}, which it does not own`);
    if (this.#usedBy(node).has(ballot.round))
      this.report(`${node} campaigns with ballot ${formatBallot(ballot)}, which acceptors have already seen`);
    this.#campaignBallots.set(node, ballot);
  }

  #usedBy(node: string): Set<number> {
    return this.#used.getOrInsertComputed(node, () => new Set());
  }
}
