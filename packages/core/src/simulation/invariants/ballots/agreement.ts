import type { TraceEvent } from '../../../actor/effect.js';
import type { Envelope } from '../../../actor/envelope.js';
import type { QuorumSystem } from '../../../consensus/quorum.js';
import type { Invariant, Observer, Report } from '../../../consensus/simulation-observer-types.js';
import type { ConsensusEvent } from '../../../consensus/trace-events.js';
import type { Entry } from '../../../replication/log/entry.js';
import type { AcceptorEvidence } from './acceptor-evidence.js';
import { describeEntry, digestOnce, digestsOf } from './entry-digests.js';
import { type ChangingMembers, voteCountingObserver } from './membership-tracker.js';
import { VoteHistory } from './vote-history.js';

/**
 * Agreement (Lamport, Paxos Made Simple, §2.1: only a single value is chosen): over the whole history, a slot has one entry, which may be a
 * no-op. The entry for which a phase-2 quorum's votes at one ballot were received, the entry that a leader considers chosen, and the entry
 * that a learner executes are all the same.
 */
export const agreement = (quorum: QuorumSystem, evidence: AcceptorEvidence, changes?: ChangingMembers): Invariant => ({
  name: 'Agreement',
  overhears: evidence.receiverRoles,
  watch: (report) => voteCountingObserver(quorum, changes, (acceptors) => new Agreement(new VoteHistory(acceptors), evidence, report)),
});

interface ChosenEntry {
  readonly digest: number;
  readonly entry: Entry;
  readonly where: string;
}

class Agreement implements Observer {
  readonly traces = ['vote', 'choose', 'apply', 'truncate'];
  readonly messageKinds: readonly string[];
  readonly #chosen = new Map<number, ChosenEntry>();
  #below = 0;

  constructor(
    private readonly history: VoteHistory,
    private readonly evidence: AcceptorEvidence,
    private readonly report: Report,
  ) {
    this.messageKinds = evidence.kinds;
  }

  received({ from, message }: Envelope): void {
    this.history.receiveChosen(from.node, this.evidence.replyIn(message), (slot, { entry, digest }) =>
      this.#checkChosen(slot, entry, digest, 'a quorum voted for'),
    );
  }

  traced(node: string, traced: TraceEvent): void {
    const event = traced as ConsensusEvent;
    switch (event.event) {
      case 'truncate':
        this.#truncate(node, event.below);
        break;
      case 'vote':
        this.history.replaceVotes(node, event);
        break;
      case 'choose': {
        const { first, entries } = event;
        const digests = digestsOf(entries);
        for (const [i, entry] of entries.entries()) this.#checkChosen(first + i, entry, digests[i] as number, `${node} considered chosen`);
        break;
      }
      case 'apply':
        this.#checkChosen(event.slot, event.entry, digestOnce(event.entry), `${node} executed`);
        break;
    }
  }

  #checkChosen(slot: number, entry: Entry, digest: number, where: string): void {
    if (slot < this.#below) return;
    const earlier = this.#chosen.get(slot);
    if (earlier === undefined) this.#chosen.set(slot, { digest, entry, where });
    else if (earlier.digest !== digest)
      this.report(`slot ${slot}: ${earlier.where} ${describeEntry(earlier.entry)}, ${where} ${describeEntry(entry)}`);
  }

  #truncate(node: string, below: number): void {
    this.history.truncated(node, below);
    for (; this.#below < this.history.below; this.#below++) this.#chosen.delete(this.#below);
  }
}
