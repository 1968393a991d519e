import type { StateMachine } from '@synod/core';
import { expect, test, vi } from 'vitest';
import { deferredMachine } from '../../../packages/core/src/replication/lazily-opened-machine.js';
import { CAPABILITIES, wrapMachine } from '../../../packages/core/src/replication/machine-forwarding.js';
import { VersionedMachine } from '../../../packages/core/src/replication/versioned-machine.js';

const bare = (): StateMachine => ({ apply: () => 0, query: () => 0, snapshot: () => [], restore: () => {} });

const complete = (): Required<StateMachine> => ({
  ...bare(),
  onDisk: { checkpoint: () => [], saved: () => {}, bytes: () => 7, close: () => {} },
  versions: { known: [1], inForce: 1, waits: false, switchTo: () => {}, tryNewest: () => {}, needs: () => 1 },
  restoring: () => ({ add: () => {}, finish: () => {} }),
  undo: () => () => {},
  validate: () => {},
  removes: () => true,
  commandName: () => 'add',
  engine: 'engine 1',
  digest: () => 'digest',
  repair: { damage: () => undefined, setAside: () => {}, scan: () => undefined },
  legacyReplay: { setFormat: () => {}, slotDigest: () => undefined },
  writeTurn: () => undefined,
  jobStatuses: () => undefined,
  isObserved: () => false,
  awaitedOn: () => 'all nodes',
  takeWriteDigest: () => 42,
  deadline: () => 5,
  advance: () => {},
  onClusterRestore: () => {},
  resultsAreOwn: true,
  confirmsResults: true,
  codecs: {},
});

const WRAPPERS: Readonly<Record<string, (create: () => StateMachine) => StateMachine>> = {
  plain: (create) => {
    const machine = create();
    return wrapMachine(() => machine);
  },
  deferred: (create) => deferredMachine(create(), create),
  versioned: (create) =>
    new VersionedMachine([
      { version: 1, create, open: create },
      { version: 2, create, open: create },
    ]),
};

test.each(Object.entries(WRAPPERS))(
  'the %s wrapper forwards every capability, and adds no costly one that the machine lacks',
  (_, wrap) => {
    const wrapper = wrap(complete);
    expect(CAPABILITIES.filter((name) => wrapper[name] === undefined)).toEqual([]);
    const { engine, resultsAreOwn, onDisk } = wrapper;
    expect([engine, resultsAreOwn, onDisk?.bytes(), wrapper.digest?.(), wrapper.takeWriteDigest?.()]).toEqual([
      'engine 1',
      true,
      7,
      'digest',
      42,
    ]);
    expect(wrap(bare)).toMatchObject({ onDisk: undefined, undo: undefined, digest: undefined, takeWriteDigest: undefined });
  },
);

test('a deferred machine is not opened for the members that a client uses', () => {
  const open = vi.fn(complete);
  const machine = deferredMachine(complete(), open);
  machine.validate?.(1);
  expect([machine.codecs, machine.removes?.(1), machine.versions?.needs(1)]).toEqual([{}, true, 1]);
  machine.onDisk?.close();
  expect([machine.digest?.(), machine.versions?.inForce]).toEqual(['digest', 1]);
  expect(open).not.toHaveBeenCalled();
});
