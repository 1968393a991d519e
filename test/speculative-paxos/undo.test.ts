import { colocated, createNode, type Group, group, msgpack, type ReplicatedClient, state } from '@synod/core';
import { between, calm, simulated, World } from '@synod/core/simulation';
import { speculativePaxos } from '@synod/speculative-paxos';
import { checkedUndo } from '@synod/speculative-paxos/simulation';
import { logStorage } from '@synod/storage-file/log';
import { expect, test } from 'vitest';

const NODES = ['a', 'b', 'c'];

type Totals = Record<string, number>;
type Totalled = Group<ReplicatedClient<string, number, string, number>>;

/** How often the state was encoded: for a copy of it. */
let copies = 0;

/** `back`: what `undo` makes of the state. */
const totals = (back: (all: Totals, before: Totals) => void) =>
  state({
    initial: {} as Totals,
    apply: (all, key: string) => (all[key] = (all[key] ?? 0) + 1),
    undo: (all) => {
      const before = { ...all };
      return () => back(all, before);
    },
    query: (all, key: string) => all[key] ?? 0,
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

/** Three nodes whose callers write at the same time, where a tenth of the frames is overtaken by others. */
const live = (served: Totalled) => {
  const cluster = colocated(NODES);
  const world = new World({
    seed: 1,
    nodes: NODES,
    cluster,
    network: { ...calm, late: between(1, 10), reordering: 100 },
    create: (parts) =>
      createNode({ self: parts.id, cluster }, simulated(parts), logStorage({ disk: parts.disk, segmentBytes: 65_536 }), served),
  });
  world.boot();
  world.runFor(2000);
  const nodes = NODES.map((name) => world.host(name).node as NonNullable<ReturnType<typeof world.host>['node']>);
  copies = 0;
  for (let i = 0; i < 300; i++) {
    for (const node of nodes)
      node
        .of(served)
        .submit$('x')
        .subscribe({ error: () => {} });
    world.runFor(5);
  }
  world.runFor(5000);
  const told: unknown[] = [];
  for (const node of nodes)
    node
      .of(served)
      .query$('x')
      .subscribe((total) => told.push(total));
  world.runFor(1000);
  return { told, takenBack: nodes.reduce((sum, node) => sum + (node.status().groups.totals?.takenBack as number), 0) };
};

test('a state machine with "undo" takes commands back one by one, and its state is never copied', () => {
  const { told, takenBack } = live(group('totals', speculativePaxos(totals(exactly))));
  expect(told).toEqual([900, 900, 900]);
  expect(takenBack).toBeGreaterThan(0);
  expect(copies).toBe(0);
});

test('an "undo" that brings back exactly what was passes the check of simulations', () => {
  const { told } = live(group('totals', speculativePaxos(totals(exactly)), checkedUndo()));
  expect(told).toEqual([900, 900, 900]);
});

test('an "undo" that leaves something behind is found out', () => {
  const forgetful = speculativePaxos(totals(() => {}));
  expect(() => live(group('totals', forgetful, checkedUndo()))).toThrow(/"undo" does not bring back the state/);
});
