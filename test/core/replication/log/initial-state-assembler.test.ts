import { replicated } from '@synod/core';
import { STATE_MACHINE } from '@synod/core/consensus';
import { Container, type ContainerModule } from 'inversify';
import { expect, test } from 'vitest';
import { codecsOf } from '../../../../packages/core/src/consensus/command-executor.js';
import { replicaOf } from '../../../../packages/core/src/consensus/multi-paxos/replicated-log-assembly.js';
import { DEFAULTS } from '../../../../packages/core/src/consensus/multi-paxos/shared/options.js';
import { initialSnapshotOf } from '../../../../packages/core/src/replication/initial-snapshot.js';
import { barrierEntry, type Entry, EntryType, emptyEntry, NEWEST_FORMAT } from '../../../../packages/core/src/replication/log/entry.js';
import { type InitialSnapshot, initialStateEntries } from '../../../../packages/core/src/replication/log/initial-state-assembler.js';

const machineOf = (id: string) => {
  const container = new Container();
  container.load(replicated({ initial: { id }, commands: {}, reads: { id: (value) => value.id } }).machine as unknown as ContainerModule);
  return container.get(STATE_MACHINE);
};

const snapshotOf = (id: string) => initialSnapshotOf(machineOf(id)) as InitialSnapshot;

const partsOf = (id: string, ballot: string): readonly Entry[] =>
  initialStateEntries(barrierEntry(0, ballot, NEWEST_FORMAT, 1), snapshotOf(id), 10);

const open = (firstBallot: string): Entry => ({ ...emptyEntry(EntryType.Noop, 0), type: EntryType.Open, firstBallot });

const replicaAfter = (entries: readonly Entry[], snapshot?: Iterable<Uint8Array>) => {
  const machine = machineOf('own');
  const replica = replicaOf(machine, DEFAULTS);
  if (snapshot !== undefined) replica.restore(snapshot);
  for (const entry of entries) replica.execute(entry);
  const { query, answer } = codecsOf(machine);
  return { replica, id: () => answer.decode(replica.query(query.encode(['id'])).bytes) };
};

test('the first complete initial state wins, in whichever order its parts are chosen', () => {
  expect(replicaAfter([...partsOf('first', '1.a').toReversed(), ...partsOf('other', '2.b')]).id()).toBe('first');
});

test('if a part is lost, no session opens until a later leader has recorded its own state', () => {
  const { replica, id } = replicaAfter([emptyEntry(EntryType.Noop, 0), ...partsOf('first', '1.a').slice(1)]);
  expect(replica.execute(open('1.a'))).toEqual({ outcome: 'late' });
  for (const entry of partsOf('other', '2.b')) replica.execute(entry);
  expect(replica.execute(open('2.b'))).toMatchObject({ outcome: 'opened' });
  expect(id()).toBe('other');
});

test('a snapshot of a partly received initial state keeps the parts received so far', () => {
  const parts = partsOf('first', '1.a');
  const { replica } = replicaAfter(parts.slice(0, 2));
  expect(replicaAfter(parts.slice(2), replica.snapshot()).id()).toBe('first');
});

test('a log that has started without an initial state ignores one', () => {
  expect(replicaAfter([barrierEntry(0, '1.a', 9), ...partsOf('first', '2.b')]).id()).toBe('own');
});
