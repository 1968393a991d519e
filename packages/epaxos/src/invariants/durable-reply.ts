import type { Address, Envelope, RecoveredRole, TraceEvent } from '@synod/core/consensus';
import type { Invariant, Observer, Report } from '@synod/core/simulation';
import { recoverState } from '../acceptor/acceptor-log.js';
import type { InstanceState } from '../acceptor/instance-table.js';
import { NO_BALLOT } from '../ballots.js';
import type { EPaxosEvent } from '../events.js';
import { isWithin } from '../instance-numbering.js';
import { type Accepted, type Commit, type PreAccepted, type Promised, STATUSES } from '../messages.js';

/**
 * DurableReply (`RULES.md`): every later incarnation of an acceptor remembers the promises, votes and decisions that it sent to other
 * nodes. An incarnation that does not, such as one on an old copy of the data, never promises or votes.
 */
export const durableReply: Invariant = {
  name: 'DurableReply',
  overhears: ['leader', 'acceptor'],
  recalls: ['acceptor'],
  watch: (report) => new DurableReply(report),
};

/** What an acceptor must remember about one instance across restarts: its promised ballot, the ballot of its last vote, and the status. */
type InstanceProgress = Pick<InstanceState, 'promised' | 'voted' | 'status'>;

const NO_PROGRESS: InstanceProgress = { promised: NO_BALLOT, voted: NO_BALLOT, status: 'unknown' };

const isBehind = (known: InstanceProgress, reported: InstanceProgress): boolean =>
  known.status !== 'committed' &&
  (reported.status === 'committed' ||
    known.promised < reported.promised ||
    known.voted < reported.voted ||
    (known.voted === reported.voted && STATUSES.indexOf(known.status) < STATUSES.indexOf(reported.status)));

class DurableReply implements Observer {
  readonly traces = ['start', 'promise', 'vote'];
  readonly messageKinds = ['promised', 'preAccepted', 'accepted', 'commit'];
  #members = 0;
  /** The progress that each acceptor has reported to other nodes, by acceptor and instance. */
  readonly #reported = new Map<string, Map<number, InstanceProgress>>();
  /** For each acceptor that restarted without a promise, vote or decision that it had sent earlier, a description of what it lost. */
  readonly #missing = new Map<string, string>();

  constructor(private readonly report: Report) {}

  received({ from: { node, role }, to, message }: Envelope): void {
    const answer = message as Promised | PreAccepted | Accepted | Commit;
    // Ignore messages within a node, because a crash erases them along with the node's other volatile state.
    if (role !== 'acceptor' || to.node === node) return;
    const reported = this.#reportedBy(node);
    const { promised, voted, status } = reported.get(answer.instance) ?? NO_PROGRESS;
    if (status === 'committed') return;
    if (answer.kind === 'commit') reported.set(answer.instance, { promised, voted, status: 'committed' });
    else if (answer.kind === 'promised') reported.set(answer.instance, { promised: Math.max(promised, answer.ballot), voted, status });
    else if (answer.ballot >= voted) {
      const next = answer.kind === 'accepted' || (answer.ballot === voted && status === 'accepted') ? 'accepted' : 'pre-accepted';
      reported.set(answer.instance, { promised: Math.max(promised, answer.ballot), voted: answer.ballot, status: next });
    }
  }

  recovered({ node }: Address, role: RecoveredRole): void {
    this.#missing.delete(node);
    if (this.#members === 0) return;
    const { table } = recoverState(role, this.#members);
    for (const [instance, reported] of this.#reportedBy(node)) {
      if (isWithin(instance, table.compacted)) continue;
      const known = table.states.get(instance) ?? NO_PROGRESS;
      if (isBehind(known, reported))
        this.#missing.set(
          node,
          `${node} reported ${describeProgress(instance, reported)}, but restarts with ${describeProgress(instance, known)}`,
        );
    }
  }

  traced(node: string, traced: TraceEvent): void {
    const event = traced as EPaxosEvent;
    if (event.event === 'start') {
      this.#members = event.members.length;
      return;
    }
    const missing = this.#missing.get(node);
    if (missing !== undefined) this.report(`${missing}; yet it ${event.event}s`);
  }

  #reportedBy(node: string): Map<number, InstanceProgress> {
    return this.#reported.getOrInsertComputed(node, () => new Map());
  }
}

const describeProgress = (instance: number, { promised, voted, status }: InstanceProgress): string =>
  `instance ${instance} ${status} at ballot ${voted}, and ballot ${promised} promised`;
