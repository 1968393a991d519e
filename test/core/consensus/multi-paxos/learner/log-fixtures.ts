import { msgpack, type StateMachine } from '@synod/core';
import { DEFAULTS } from '../../../../../packages/core/src/consensus/multi-paxos/shared/options.js';
import {
  PERMISSIONS,
  ReplicaPermissions,
  type RoleCondition,
} from '../../../../../packages/core/src/replication/health/replica-permissions.js';
import { encodeCommands } from '../../../../../packages/core/src/replication/log/batch-encoding.js';
import { barrierEntry, type Entry, EntryType, emptyEntry, NEWEST_FORMAT } from '../../../../../packages/core/src/replication/log/entry.js';
import { NONCE_BYTES } from '../../../../../packages/core/src/replication/log/session-table.js';
import { Replica } from '../../../../../packages/core/src/replication/replica.js';
import { ListMachine } from '../../list-machine.js';

const CODECS = { command: msgpack(), result: msgpack(), query: msgpack(), answer: msgpack() };

/** Returns a replica of a list machine. */
export const replicaOf = (machine = new ListMachine()): Replica => new Replica(machine as StateMachine, CODECS, DEFAULTS.sessions);

export const NOOP = emptyEntry(EntryType.Noop, 0);

/** The start of a log: the barrier of ballot 1.a, and the opening of session 1 by node b. */
export const LOG_START: readonly Entry[] = [
  barrierEntry(0, '1.a', NEWEST_FORMAT),
  { ...NOOP, type: EntryType.Open, origin: 'b', firstBallot: '1.a', payload: new Uint8Array(NONCE_BYTES + 1) },
];

/** Returns a batch of session 1 with one command. */
export const batchOf = (command: string, seq = 1, fields: Partial<Entry> = {}): Entry => ({
  ...{ ...NOOP, type: EntryType.Batch, origin: 'b', firstBallot: '1.a', session: 1, seq, floor: 1 },
  payload: encodeCommands([msgpack().encode(command)]),
  ...fields,
});

/** Returns the permissions of a replica, for whose role only the given conditions can hold. */
export const permissionsOf = (
  replica: ConstructorParameters<typeof ReplicaPermissions>[0],
  conditions: Partial<Record<RoleCondition, () => boolean>> = {},
): ReplicaPermissions => {
  const none = Object.fromEntries(Object.keys(PERMISSIONS).map((condition) => [condition, () => false]));
  return new ReplicaPermissions(replica, { ...(none as Record<RoleCondition, () => boolean>), ...conditions });
};
