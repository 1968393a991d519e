import type { TraceEvent } from '../../../actor/effect.js';
import { type Ballot, formatBallot, sameBallot } from '../../../consensus/ballot.js';
import type { Invariant, Observer, Report } from '../../../consensus/observer.js';
import type { ConsensusEvent } from '../../../consensus/trace-events.js';

/**
 * BallotUnique (Lamport, The Part-Time Parliament, §2.1, B1; `RULES.md` §1): only the owner of a ballot campaigns with it, and only in one
 * incarnation. Once an acceptor has received the ballot, no later incarnation may use it. After a crash before that point, it may be
 * reused.
 */
export const ballotUnique: Invariant = { name: 'BallotUnique', watch: (report) => new BallotUnique(report) };

class BallotUnique implements Observer {
  readonly traces = ['stand', 'propose', 'promise', 'vote'];
  /** By node, the rounds of its ballots that an acceptor has received. */
  readonly #used = new Map<string, Set<number>>();
  /** By node, the last ballot that its current incarnation campaigned with. */
  readonly #standing = new Map<string, Ballot>();

  constructor(private readonly report: Report) {}

  booted(node: string): void {
    this.#standing.delete(node);
  }

  traced(node: string, traced: TraceEvent): void {
    const event = traced as ConsensusEvent;
    switch (event.event) {
      case 'stand':
        this.#stand(node, event.ballot);
        break;
      case 'propose': {
        const standing = this.#standing.get(node);
        if (standing === undefined || !sameBallot(standing, event.ballot))
          this.report(`${node} proposes at ballot ${formatBallot(event.ballot)}, with which it has not campaigned since it started`);
        break;
      }
      case 'promise':
      case 'vote':
        this.#usedBy(event.ballot.node).add(event.ballot.round);
        break;
    }
  }

  #stand(node: string, ballot: Ballot): void {
    if (ballot.node !== node) this.report(`${node} campaigns with ballot ${formatBallot(ballot)}, which it does not own`);
    if (this.#usedBy(node).has(ballot.round))
      this.report(`${node} campaigns with ballot ${formatBallot(ballot)}, which acceptors have already seen`);
    this.#standing.set(node, ballot);
  }

  #usedBy(node: string): Set<number> {
    let used = this.#used.get(node);
    if (used === undefined) this.#used.set(node, (used = new Set()));
    return used;
  }
}
