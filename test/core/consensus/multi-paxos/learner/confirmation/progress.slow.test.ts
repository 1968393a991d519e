import { topology } from '@synod/core';
import { Kind } from '@synod/core/multi-paxos';
import { expect, test } from 'vitest';
import { LedgerCluster, losing, WITH_WITNESS } from './ledger-cluster.js';

const SOON = { deadline: 3000 };

test('replicas whose replay contradicts their votes break the tie, instead of waiting for a witness that nobody asks', async () => {
  let isLosing = false;
  const parts = [losing(({ message }) => isLosing && message.kind === 'synod:confirmationReport')];
  const placed = topology({ a: ['*'], b: ['*'], c: ['*'], d: ['*'], w: ['acceptor'] });
  const cluster = await new LedgerCluster(placed).boot({ a: 2, b: 2 }, { a: { parts }, b: { parts }, c: { parts }, d: { parts } });
  await cluster.answer(cluster.on('a').note(7));
  cluster.run(1000).stop('w');
  isLosing = true;
  expect(await cluster.answer(cluster.on('a').charge(undefined, SOON))).toBe('UNKNOWN_OUTCOME');
  cluster.kill('c', 'd');
  isLosing = false;
  cluster.deploy('c', 2).deploy('d', 2).run(1000).deploy('w', 2).run(3000);
  expect(await cluster.answer(cluster.on('a').entries(undefined, SOON))).toEqual([7, 2]);
});

test('beside a witness, a repeatedly outvoted replica copies the state at once, so that it survives a kill of the other', async () => {
  const cluster = await new LedgerCluster(WITH_WITNESS).boot({ b: 2 });
  for (let ties = 0; ties < 2; ties++) expect(await cluster.run(500).answer(cluster.on('a').charge())).toBe(1);
  const heal = cluster.run(500).isolate('b');
  expect(await cluster.answer(cluster.on('a').charge())).toBe(1);
  heal();
  cluster.run(1000).kill('a').deploy('a', 3).run(5000);
  expect(await cluster.answer(cluster.on('b').entries(undefined, SOON))).toEqual([1, 1, 1]);
  expect(cluster.failures).toEqual([]);
});

test.each([
  ['is down for good', (cluster: LedgerCluster) => cluster.kill('b')],
  ['cannot reach it', (cluster: LedgerCluster) => cluster.network.partition(['b'], ['c'])],
])('a copy of disputed writes votes for them after a while, if the replica that differs %s', async (_, fault) => {
  const cluster = await new LedgerCluster(undefined, { tail: 2, snapshot: { slots: 4 } }).boot({ b: 2 });
  cluster.stop('c');
  for (let i = 0; i < 20; i++) await cluster.run(200).answer(cluster.on('a').note(7));
  // A restarted replica can offer only a snapshot.
  for (const [id, fee] of Object.entries({ a: 1, b: 2 })) cluster.stopGracefully(id).deploy(id, fee).run(3000);
  expect(await cluster.answer(cluster.on('a').charge(undefined, SOON))).toBe('UNKNOWN_OUTCOME');
  fault(cluster);
  // With a third fee, c could join no majority by executing the command.
  cluster.deploy('c', 3).run(3000);
  expect(await cluster.answer(cluster.on('a').entries(undefined, SOON))).toBe('UNAVAILABLE');
  expect(await cluster.run(6000).answer(cluster.on('a').note(8, SOON))).toBe(22);
  expect((await cluster.settle(cluster.on('c').entries())).slice(20)).toEqual([1, 8]);
});

test('snapshots of unconfirmed states do not truncate the entries that a lagging winner of a tie needs', async () => {
  let isLosing = false;
  const parts = [losing(({ message }) => isLosing && message.kind === 'synod:confirmationReport')];
  const cluster = await new LedgerCluster(undefined, { tail: 2, snapshot: { slots: 4 } }).boot({}, { a: { parts } });
  // Node a is then the oldest process, which wins ties.
  for (const [id, fee] of Object.entries({ b: 2, c: 3 })) cluster.stopGracefully(id).deploy(id, fee, { parts }).run(3000);
  await cluster.answer(cluster.on('b').note(7));
  isLosing = true;
  expect(await cluster.answer(cluster.on('a').charge(undefined, SOON))).toBe('UNKNOWN_OUTCOME');
  const heal = cluster.isolate('a');
  cluster.run(3000);
  for (let i = 0; i < 30; i++) await cluster.answer(cluster.on('b').note(8, { deadline: 200 }));
  // After a restart, only the acceptors can have the entries that a lacks.
  for (const [id, fee] of Object.entries({ b: 2, c: 3 })) cluster.kill(id).deploy(id, fee, { parts }).run(3000);
  expect(cluster.status('b')?.snapshot).toBeGreaterThan((cluster.status('a')?.applied as number) + 4);
  heal();
  isLosing = false;
  expect((await cluster.run(10_000).answer(cluster.on('b').entries(undefined, SOON))).slice(0, 3)).toEqual([7, 1, 8]);
});

test("the operator's repair reaches a replica that has quarantined a slot which the others have executed", async () => {
  const cluster = await new LedgerCluster().boot();
  await cluster.answer(cluster.on('a').note(7));
  const crashing = (): number => {
    cluster.kill('c');
    return 1;
  };
  cluster.stopGracefully('c').deploy('c', crashing).run(3000);
  await cluster.answer(cluster.on('a').charge());
  for (let i = 0; i < 12; i++) if (!cluster.run(3000).running.includes('c')) cluster.deploy('c', crashing);
  expect(cluster.status('c')?.health?.state).toBe('quarantined');
  expect(await cluster.settle(cluster.node('a').repairOthers({ group: 'replicated' }))).toEqual(['b', 'c']);
  expect(cluster.run(3000).status('c')?.health?.state).toBe('serving');
});

test.each([
  ['at once', 0, 'the state of a. Node b has not responded. Start it. Then'],
  ['only after it has voted against the chosen replica again', 2000, 'Node c cannot copy a state now'],
])(
  "under load, the operator's repair ends although the programs still differ, if a replica gets the request %s",
  async (_, lostMs, text) => {
    let losesRequests = lostMs > 0;
    const parts = [losing(({ message }) => losesRequests && message.kind === Kind.copyRequest)];
    const cluster = await new LedgerCluster().boot({ c: 2 }, { c: { parts } });
    const load = async (ms: number): Promise<void> => {
      for (let i = 0; i < ms / 20; i++) {
        void Promise.allSettled([cluster.on('a').charge()]);
        await Promise.resolve(cluster.run(20));
      }
    };
    cluster.kill('b');
    await load(3000);
    const repair = cluster.node('a').repairOthers({ group: 'replicated' });
    const outcome = repair.then(String, (error: Error) => error.message);
    await load(lostMs);
    losesRequests = false;
    await load(3000);
    expect(await cluster.settle(outcome)).toContain(text);
    expect(cluster.status('c')?.health).toEqual({ state: 'serving' });
  },
);

test('two repairs from different nodes at once both end', async () => {
  const cluster = await new LedgerCluster().boot();
  await cluster.answer(cluster.on('a').note(1));
  const repairs = ['c', 'a'].map((id) => cluster.node(id).repairOthers({ group: 'replicated' }));
  const outcomes = await cluster.settle(Promise.allSettled(repairs));
  expect(outcomes).toMatchObject([{ value: ['a', 'b'] }, { reason: { code: 'REPAIR_REFUSED' } }]);
  expect(await cluster.answer(cluster.on('b').note(2))).toBe(2);
});
