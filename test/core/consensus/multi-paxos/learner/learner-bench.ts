import type { StateMachine, Topology } from '@synod/core';
import { Learner } from '@synod/core/multi-paxos';
import { HealthRecord } from '../../../../../packages/core/src/consensus/multi-paxos/learner/health/health-record.js';
import { DEFAULTS, type MultiPaxosOptions } from '../../../../../packages/core/src/consensus/multi-paxos/shared/options.js';
import type { Entry } from '../../../../../packages/core/src/replication/log/entry.js';
import type { Replica } from '../../../../../packages/core/src/replication/replica.js';
import { changingTo, membershipViewOf, settledAt } from '../../fixtures.js';
import { ListMachine } from '../../list-machine.js';
import { RoleBench } from '../../role-bench.js';
import { batchOf, LOG_START, replicaOf } from './log-fixtures.js';

export const LOG: readonly Entry[] = [...LOG_START, batchOf('x'), batchOf('y', 2)];

export interface LearnerSetup {
  readonly options?: Partial<MultiPaxosOptions>;
  readonly checkpoint?: Uint8Array[];
  readonly aside?: readonly Uint8Array[];
  readonly placed?: Topology;
  readonly replica?: Replica;
  readonly learnerClass?: typeof Learner;
  /** The end of the log that the local acceptor has recovered. Default: 0. */
  readonly logEnd?: number;
  /** Whether the peers answer the learner's request for their commit index, with 0. Default: true. */
  readonly isProbeAnswered?: boolean;
}

const answerProbe = (t: RoleBench): void => {
  for (const { next, nonce, to } of t.take('synod:catchUpRequest'))
    t.receive({ kind: 'synod:catchUpResponse', first: next, entries: [], commit: 0, nonce }, to);
  t.fire('commitIndexProbe').now = 0;
};

/** Starts the learner of node a. */
export const startLearner = ({
  options = {},
  checkpoint,
  aside = [],
  placed,
  replica = replicaOf(),
  logEnd = 0,
  isProbeAnswered = true,
  learnerClass = Learner,
}: LearnerSetup = {}): RoleBench => {
  const t = new RoleBench('learner', 'a', { records: [], aside: [...aside], ...(checkpoint && { checkpoint }) });
  const learner = new learnerClass(t.context, t.effects, membershipViewOf(placed), { ...DEFAULTS, ...options }, replica);
  t.role = learner;
  learner.start();
  if (isProbeAnswered) answerProbe(t);
  return t.receive({ kind: 'synod:logRecovered', end: logEnd, marked: new Map() }, 'acceptor@a');
};

/** Delivers the slots of `LOG` from `first` to `end`, as the local acceptor does. */
export const feed = (t: RoleBench, first: number, end: number, commit = end): RoleBench =>
  t.receive({ kind: 'chosen', first, entries: LOG.slice(first, end), commit }, 'acceptor@a');

/** Returns a learner that has executed the whole log. */
export const upToDate = (setup?: LearnerSetup): RoleBench => feed(startLearner(setup), 0, LOG.length).clear();

/** Offers `t` the snapshot of `donor`, and relays the transfer. Unless `hasStalledDisk`, each stored fragment is durable at once. */
export const transfer = (donor: RoleBench, t: RoleBench, { hasStalledDisk = false } = {}): RoleBench => {
  t.receive({ kind: 'snapshotOffer', next: 99 }, 'learner@b');
  for (let requests = t.take('snapshotRequest'); requests.length > 0; requests = t.take('snapshotRequest')) {
    for (const request of requests) donor.receive(request, 'learner@c');
    for (const fragment of donor.take('snapshotFragment')) {
      t.receive(fragment, 'learner@b');
      if (!hasStalledDisk) t.receive({ kind: 'synod:fragmentDurable', transfer: fragment.transfer, fragment: fragment.fragment });
    }
  }
  return t;
};

/** Returns a learner that has executed `LOG` up to `end`, and whose snapshot is so large that a receiver stores its fragments. */
export const largeDonor = (end = LOG.length): RoleBench => {
  const machine = new ListMachine();
  machine.applied.push('.'.repeat(2.5 * 1024 * 1024));
  return feed(startLearner({ replica: replicaOf(machine) }), 0, end).clear();
};

/** A list machine whose state may be replaced if it is wrong. It reports `damage` once the test sets it. */
export class RepairableMachine extends ListMachine {
  damage: Error | undefined;
  readonly repair: NonNullable<StateMachine['repair']> = { damage: () => this.damage, setAside: () => {}, scan: () => undefined };
}

/** Reports that the state has been wrong since slot 2, and needs a snapshot from b that includes the slots below `next`. */
export const outvote = (replica: Replica, next = 0): void =>
  void replica.health.report({ kind: 'confirmed', cause: 'outvoted', slot: 2, reason: '', donors: ['b'], next });

/** Returns a learner that has executed nothing, and knows that its node is no member. */
export const dormantLearner = (): RoleBench =>
  startLearner()
    .receive({ kind: 'members', membership: settledAt(0, changingTo(['b', 'c'])) })
    .clear();

/** Returns the stage of the crash record that a restart would recover. */
export const storedAttempt = ({ aside }: RoleBench): string =>
  new HealthRecord(new RoleBench('learner', 'a', { records: [], aside })).attempt.stage;
