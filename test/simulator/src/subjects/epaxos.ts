import { colocated, group, type ReplicatedClient, stateMachine } from '@synod/core';
import { exactlyOnce, type ListClient, linearizableList, listWorkload, RecordingMachine, type Subject } from '@synod/core/simulation';
import { type EPaxosSettings, EVERY_KEY, epaxos, type TouchedKeys } from '@synod/epaxos';
import { logStorage } from '@synod/storage-file/log';
import { boundedQueues } from '../../../../packages/core/dist/simulation/invariants/bounded-queues.js';
import { epaxosCoverage, epaxosInvariants } from '../../../../packages/epaxos/dist/invariants/index.js';
import { epaxosPhrases } from '../../../../packages/epaxos/dist/transcript-templates.js';
import { linearizableLists } from '../linearizable-lists.js';
import { type AddTo, Lists } from '../lists.js';
import { OUTSIDE, SMALL_LOG, tornTail } from './common.js';

/** Settings that cause recovery, snapshots, checkpoints and truncation within seconds. */
const SMALL: EPaxosSettings = { retry: 30, timeout: 100, snapshot: 40, logBytes: 4096 };

const common = (nodes: readonly string[]) =>
  ({
    topology: colocated(nodes),
    storage: ({ disk }) => logStorage({ disk, ...SMALL_LOG }),
    phrasebook: epaxosPhrases,
    coverage: [...epaxosCoverage, tornTail],
    clientNodes: OUTSIDE,
    ownTimes: true,
  }) satisfies Partial<Subject<never>>;

/** The list by Egalitarian Paxos. All of its commands interfere. */
export const egalitarianListOn = (nodes: readonly string[]): Subject<ListClient> => ({
  ...common(nodes),
  group: ({ recorder }) =>
    group(
      'list',
      epaxos(
        stateMachine(() => new RecordingMachine(recorder)),
        undefined,
        SMALL,
      ),
    ),
  workload: listWorkload(),
  invariants: [exactlyOnce, linearizableList, boundedQueues(), ...epaxosInvariants],
});

/** Treats a command on the shared list as touching all lists. */
export const anyWithEverybodys = (key: string): TouchedKeys => (key === 'everybody' ? EVERY_KEY : key);

/** Keyed lists. Clients use the shared list at the given rate per mille, and otherwise their own. */
export const egalitarianListsOn = (
  nodes: readonly string[],
  conflicts: number,
  touchedBy: (key: string) => TouchedKeys = (key) => key,
): Subject<ReplicatedClient<AddTo, number, string, number>> => ({
  ...common(nodes),
  group: ({ recorder }) =>
    group(
      'lists',
      epaxos(
        stateMachine(() => new Lists(recorder)),
        { command: ({ key }) => touchedBy(key), query: touchedBy },
        SMALL,
      ),
    ),
  workload: {
    next: (random, id) => {
      const key = random.chance(conflicts) ? 'everybody' : id.slice(0, id.indexOf(':'));
      return random.chance(300) ? { op: 'length', key } : { op: 'append', key, arg: id };
    },
    ask: (client, { op, key = '', arg }, deadline) =>
      op === 'length' ? client.query$(key, { deadline }) : client.submit$({ key, op: String(arg) }, { deadline }),
    probe: (id) => ({ op: 'append', key: 'everybody', arg: id }),
  },
  invariants: [linearizableLists, boundedQueues(), ...epaxosInvariants],
});
