import type { Address, Envelope, RecoveredRole, TraceEvent } from '@synod/core/consensus';
import type { Invariant, Observer, Report } from '@synod/core/simulation';
import { recoverState } from '../acceptor/acceptor-log.js';
import type { InstanceState } from '../acceptor/instance-table.js';
import { NO_BALLOT } from '../ballots.js';
import type { EPaxosEvent } from '../events.js';
import { isWithin } from '../instances.js';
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

/** An acceptor's progress on one instance. */
type InstanceProgress = Pick<InstanceState, 'promised' | 'voted' | 'status'>;

const NO_PROGRESS: InstanceProgress = { promised: NO_BALLOT, voted: NO_BALLOT, status: 'unknown' };

const isBehind = (known: InstanceProgress, told: InstanceProgress): boolean =>
  known.status !== 'committed' &&
  (told.status === 'committed' ||
    known.promised < told.promised ||
    known.voted < told.voted ||
    (known.voted === told.voted && STATUSES.indexOf(known.status) < STATUSES.indexOf(told.status)));

class DurableReply implements Observer {
  readonly traces = ['start', 'promise', 'vote'];
  readonly hears = ['promised', 'preAccepted', 'accepted', 'commit'];
  #members = 0;
  /** The progress that each acceptor has reported to other nodes, by acceptor and instance. */
  readonly #told = new Map<string, Map<number, InstanceProgress>>();
  /** For each acceptor, a description of the state that its current incarnation lacked at startup. */
  readonly #missing = new Map<string, string>();

  constructor(private readonly report: Report) {}

  received({ from: { node, role }, to, message }: Envelope): void {
    const answer = message as Promised | PreAccepted | Accepted | Commit;
    // Ignore messages within a node, because a crash erases them along with the node's other volatile state.
    if (role !== 'acceptor' || to.node === node) return;
    const told = this.#toldBy(node);
    const { promised, voted, status } = told.get(answer.instance) ?? NO_PROGRESS;
    if (status === 'committed') return;
    if (answer.kind === 'commit') told.set(answer.instance, { promised, voted, status: 'committed' });
    else if (answer.kind === 'promised') told.set(answer.instance, { promised: Math.max(promised, answer.ballot), voted, status });
    else if (answer.ballot >= voted) {
      const next = answer.kind === 'accepted' || (answer.ballot === voted && status === 'accepted') ? 'accepted' : 'pre-accepted';
      told.set(answer.instance, { promised: Math.max(promised, answer.ballot), voted: answer.ballot, status: next });
    }
  }

  recovered({ node }: Address, role: RecoveredRole): void {
    this.#missing.delete(node);
    if (this.#members === 0) return;
    const { table } = recoverState(role, this.#members);
    for (const [instance, told] of this.#toldBy(node)) {
      if (isWithin(instance, table.forgotten)) continue;
      const known = table.states.get(instance) ?? NO_PROGRESS;
      if (isBehind(known, told))
        this.#missing.set(node, `${node} reported ${words(instance, told)}, but restarts with ${words(instance, known)}`);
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

  #toldBy(node: string): Map<number, InstanceProgress> {
    let told = this.#told.get(node);
    if (told === undefined) this.#told.set(node, (told = new Map()));
    return told;
  }
}

const words = (instance: number, { promised, voted, status }: InstanceProgress): string =>
  `instance ${instance} ${status} at ballot ${voted}, and ballot ${promised} promised`;
