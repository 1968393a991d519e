import { colocated, group, type StateMachine, stateMachine } from '@synod/core';
import { type Append, type ListClient, listWorkload, RecordingMachine, type Subject } from '@synod/core/simulation';
import { type SpeculativePaxosSettings, speculativePaxos } from '@synod/speculative-paxos';
import { checkedUndo } from '@synod/speculative-paxos/simulation';
import { logStorage } from '@synod/storage-file/log';
import { boundedQueues } from '../../../../packages/core/dist/simulation/invariants/bounded-queues.js';
import { speculativePaxosCoverage, speculativePaxosInvariants } from '../../../../packages/speculative-paxos/dist/invariants/index.js';
import { speculativePaxosPhrases } from '../../../../packages/speculative-paxos/dist/transcript-templates.js';
import { linearizableAtLast } from '../final-list.js';
import { OUTSIDE, SMALL_LOG, tornTail } from './common.js';

/** Settings that cause view changes, snapshots, checkpoints and truncation within seconds. */
const SMALL: SpeculativePaxosSettings = { retry: 30, sync: 10, timeout: 100, cooldown: 200, tail: 20, logBytes: 4096 };

interface Setting {
  /** True if commands can go through a broker. */
  readonly broker?: boolean;
  /** How replicas roll back. Default: by copies of the list. */
  readonly back?: 'by undo';
}

/** The list, without its `undo`. */
const copied = (list: RecordingMachine): StateMachine<Append, number, 'count', number> => ({
  apply: (command, at) => list.apply(command, at),
  query: () => list.query(),
  snapshot: () => list.snapshot(),
  restore: (pieces) => list.restore(pieces),
});

/** The list by Speculative Paxos. */
export const speculativeListOn = (nodes: readonly string[], { broker = false, back }: Setting = {}): Subject<ListClient> => ({
  broker,
  topology: colocated(nodes),
  storage: ({ disk }) => logStorage({ disk, ...SMALL_LOG }),
  phrasebook: speculativePaxosPhrases,
  coverage: [...speculativePaxosCoverage, tornTail],
  clientNodes: OUTSIDE,
  group: ({ recorder }) => {
    const list = (): RecordingMachine => new RecordingMachine(recorder);
    return back === 'by undo'
      ? group('list', speculativePaxos(stateMachine(list), SMALL), checkedUndo())
      : group(
          'list',
          speculativePaxos(
            stateMachine(() => copied(list())),
            SMALL,
          ),
        );
  },
  workload: { ...listWorkload(), settledBy: 'read after its node' },
  invariants: [linearizableAtLast, boundedQueues(), ...speculativePaxosInvariants],
});
