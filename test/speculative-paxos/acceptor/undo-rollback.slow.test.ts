import { type Group, group, msgpack, type ReplicatedClient, state } from '@synod/core';
import { between } from '@synod/core/internal/simulation';
import { calm, quickDisk } from '@synod/core/simulation';
import { speculativePaxos } from '@synod/speculative-paxos';
import { checkedUndo } from '@synod/speculative-paxos/simulation';
import { expect, test } from 'vitest';
import { byTier } from '../../support/tier.js';
import { VirtualCluster } from '../../support/virtual-cluster.js';

const NODES = ['a', 'b', 'c'];
/** Each node submits one command per round. */
const ROUNDS = byTier(300, 1200);
const TOTAL = ROUNDS * NODES.length;

type Totals = Record<string, number>;
type Totalled = Group<ReplicatedClient<string, number, string, number>>;

/** Counts how often the state was encoded to copy it. */
let copies = 0;

/** Creates a state machine whose `undo` calls `restore`. */
const totals = (restore: (all: Totals, before: Totals) => void) =>
  state({
    initial: {} as Totals,
    apply: (all, key: string) => (all[key] = (all[key] ?? 0) + 1),
    undo: (all) => {
      const before = { ...all };
      return () => restore(all, before);
    },
    read: (all, key: string) => all[key] ?? 0,
    stateCodec: {
      encode: (all) => {
        copies++;
        return msgpack<Totals>().encode(all);
      },
      decode: msgpack<Totals>().decode,
    },
  });

const exactly = (all: Totals, before: Totals): void => {
  for (const key of Object.keys(all)) delete all[key];
  Object.assign(all, before);
};

/** Writes concurrently at three nodes, while a tenth of the frames are reordered. */
const runLoad = (served: Totalled) => {
  const cluster = new VirtualCluster({
    parts: [served],
    network: { ...calm, late: between(1, 10), reordering: 100 },
    disk: quickDisk,
  }).startAll();
  const nodes = NODES.map((id) => cluster.node(id));
  copies = 0;
  for (let i = 0; i < ROUNDS; i++) {
    for (const node of nodes)
      node
        .of(served)
        .submit$('x')
        .subscribe({ error: () => {} });
    cluster.run(5);
  }
  cluster.run(5000);
  const answers: unknown[] = [];
  for (const node of nodes)
    node
      .of(served)
      .query$('x')
      .subscribe((total) => answers.push(total));
  cluster.run(1000);
  return { answers, takenBack: nodes.reduce((sum, node) => sum + (node.status().groups.totals?.takenBack as number), 0) };
};

test('a state machine with "undo" rolls commands back one by one, and its state is never copied', () => {
  const { answers, takenBack } = runLoad(group('totals', speculativePaxos(totals(exactly))));
  expect(answers).toEqual([TOTAL, TOTAL, TOTAL]);
  expect(takenBack).toBeGreaterThan(0);
  expect(copies).toBe(0);
});

test('an "undo" that restores the state exactly passes the simulator’s check', () => {
  const { answers } = runLoad(group('totals', speculativePaxos(totals(exactly)), checkedUndo()));
  expect(answers).toEqual([TOTAL, TOTAL, TOTAL]);
});

test('an "undo" that does not restore the state is detected', () => {
  const forgetful = speculativePaxos(totals(() => {}));
  expect(() => runLoad(group('totals', forgetful, checkedUndo()))).toThrow(/"undo" does not restore the state/);
});
