import { readFileSync } from 'node:fs';
import { sep } from 'node:path';
import { backupCopy, MemoryStorage, restoreNode } from '@synod/core';
import { SeededRandom } from '@synod/core/simulation';
import { STORAGE } from '@synod/core/storage';
import { decryptedStream } from '@synod/encryption';
import { expect, test } from 'vitest';
import { constantPart } from '../support/part.js';
import { seeds } from '../support/tier.js';
import { VirtualCluster } from '../support/virtual-cluster.js';
import { BadBuildHistory, type HistoryOptions, KEYS, ledgerOf, TOPOLOGIES } from './bad-build-history.js';

/** Makes deposits, and restarts the running replicas, which then have only snapshots for a node that is down. */
const advanceLog = async (history: BadBuildHistory): Promise<void> => {
  await history.deposit(12);
  for (const id of history.cluster.running) if (history.replicas.includes(id)) await history.deploy(id);
};

test.each(seeds(5, 300).flatMap((seed) => [true, false].map((confirm) => [seed, confirm] as const)))(
  'a random history of deploys and downtime keeps a correct copy, and a rollback restores service (seed %i, confirm: %s)',
  async (seed, confirm) => {
    const random = new SeededRandom(seed);
    const topology = (['three', 'witness', 'three', 'five', 'three'] as const)[seed % 5] ?? 'three';
    const history = await BadBuildHistory.start({ seed, topology, isEncrypted: seed % 2 === 0, confirm });
    const { cluster, replicas } = history;
    const steps: readonly ((id: string) => unknown)[] = [
      (id) => history.deploy(id, 'bad').then(() => history.deposit()),
      (id) => history.deploy(id, 'good'),
      (id) => history.deploy(id),
      (id) => cluster.running.length > cluster.topology.nodes.length / 2 + 1 && cluster.crash(id) && advanceLog(history),
      () => history.deposit(1 + random.below(3)),
      () => history.wait(random.below(25_000)),
      (id) => (random.below(3) === 0 ? history.blockSaving(id) : history.wait(random.below(1500))),
    ];
    for (let i = 0; i < 14; i++) await steps[random.below(steps.length)]?.(replicas[random.below(replicas.length)] as string);
    await history.rollBack();
    await history.wait(45_000);
    await history.rollBack();
    const correctness = await history.correctness();
    // A replica that cannot save its state may have fallen behind the log, and is then no whole copy.
    const chosen = replicas.find((id, i) => correctness[i] && history.statusOf(id)?.saveFailure === undefined);
    if (chosen === undefined) return;
    // A node that cannot save its state needs the operator's permission.
    await history.repairFrom(chosen).catch(() => history.repairFrom(chosen, { discardUnsaved: true }));
    await history.deposit();
    expect(await history.correctness()).toEqual(replicas.map(() => true));
  },
);

/** Node a runs the bad build, and c has copied its state. Only b is correct, until it can reach c. */
const copiedCanary = async (options: HistoryOptions = {}, restartsCopy = false): Promise<BadBuildHistory> => {
  const history = await BadBuildHistory.start(options);
  history.cluster.run(200).stopGracefully('c');
  await advanceLog(history);
  await history.deploy('a', 'bad');
  await history.deposit();
  await history.wait(2000);
  const reconnect = history.cluster.network.partition(['b'], ['c']);
  await history.deploy('c');
  await history.wait(3000);
  if (restartsCopy) await history.deploy('c');
  reconnect();
  await history.wait(15_000);
  return history;
};

test('a copy of a canary is no second vote', async () => {
  const history = await copiedCanary();
  expect(await history.correctness()).toEqual([false, true, false]);
  expect(history.statusOf('b')?.split).toMatchObject({ states: [['a', 'c'], ['b']], copies: ['c'] });
  await history.rollBack();
  expect(await history.repairFrom('b')).toEqual(['a', 'c']);
  expect([await history.correctness(), history.statusOf('b')?.isSplit]).toEqual([[true, true, true], undefined]);
});

test('a restart does not give a copy its vote', async () => {
  const history = await copiedCanary();
  await history.deploy('c');
  await history.wait(35_000);
  expect(await history.correctness()).toEqual([false, true, false]);
});

test.each([false, true])('with confirmation, a canary and its copy lose the tie (the copy restarts: %s)', async (restartsCopy) => {
  const history = await copiedCanary({ confirm: true }, restartsCopy);
  expect(await history.correctness()).toEqual([true, true, true]);
});

test('with confirmation, a copy completes the majority of a replica that nothing contradicts', async () => {
  const history = await BadBuildHistory.start({ confirm: true });
  history.cluster.run(200).stopGracefully('c');
  await advanceLog(history);
  history.cluster.stopGracefully('b');
  await history.deploy('c');
  await history.deposit();
  expect(await history.linearizableState('a')).toEqual({ deposits: 15, balance: 75 });
});

test('with confirmation, a canary beside a witness wins no tie, even as the leader', async () => {
  const history = await BadBuildHistory.start({ topology: 'witness', isEncrypted: true, confirm: true });
  await history.deploy('a', 'bad');
  await history.cluster.settle(history.cluster.node(history.cluster.leader()).transferLeadership({ to: 'a' }));
  await history.deposit(2);
  await history.wait(5000);
  expect(await history.correctness()).toEqual([true, true]);
});

test('with confirmation, a bad majority replaces a correct state only after it is saved', async () => {
  const history = await badMajority({ confirm: true });
  expect([...(await history.saved()).values()]).toEqual([{ deposits: 3, balance: 15 }]);
});

test('a copy votes again as soon as all hashes agree', async () => {
  const history = await BadBuildHistory.start();
  history.cluster.run(200).stopGracefully('c');
  await advanceLog(history);
  await history.deploy('c');
  await history.wait(3000);
  expect((await history.saved()).size).toBe(1);
  await history.deploy('a', 'bad');
  await history.deposit();
  await history.wait(5000);
  expect(await history.correctness()).toEqual([true, true, true]);
});

test('a tie beside a witness replaces nothing', async () => {
  const history = await BadBuildHistory.start({ topology: 'witness', isEncrypted: true });
  await history.deploy('a', 'bad');
  await history.deposit();
  await history.wait(40_000);
  expect(await history.correctness()).toEqual([false, true]);
});

test('a correct replica that was down saves its state before it catches up from a wrong one', async () => {
  const history = await BadBuildHistory.start();
  history.cluster.run(200).stopGracefully('c');
  await history.deploy('a', 'bad');
  await history.deploy('b', 'bad');
  await advanceLog(history);
  await history.deploy('c');
  await history.wait(3000);
  expect([await history.correctness(), [...(await history.saved()).values()]]).toEqual([
    [false, false, false],
    [{ deposits: 2, balance: 10 }],
  ]);
});

test('the last correct state that a catch-up has saved outlasts the next catch-up, despite an older file', async () => {
  const history = await BadBuildHistory.start();
  for (const build of ['good', 'bad', 'bad'] as const) {
    history.cluster.run(200).stopGracefully('c');
    for (const id of ['a', 'b']) await history.deploy(id, build);
    await advanceLog(history);
    await history.deploy('c');
    await history.wait(3000);
  }
  expect([...(await history.saved()).values()]).toContainEqual({ deposits: 14, balance: 70 });
});

/** Nodes a and b run the bad build, and outvote c at the third deposit. */
const badMajority = async (options: HistoryOptions = {}, isBlocked = false): Promise<BadBuildHistory> => {
  const history = await BadBuildHistory.start(options);
  if (isBlocked) history.blockSaving('c');
  for (const id of ['a', 'b']) await history.deploy(id, 'bad');
  await history.deposit();
  await history.wait(4000);
  return history;
};

test('an encrypted storage leaves no plaintext in a saved state', async () => {
  expect((await (await badMajority({ isEncrypted: true })).saved()).size).toBe(1);
});

test('with the saved state of an outvoted replica, a new cluster undoes the incident', async () => {
  const history = await badMajority({ isEncrypted: true });
  const [path = ''] = (await history.saved()).keys();
  const [storage, ledger] = [new MemoryStorage(), ledgerOf('good')];
  const options = { name: 'shop-2', cluster: TOPOLOGIES.three };
  const saved = backupCopy(path, () => decryptedStream([readFileSync(path)], KEYS));
  await restoreNode({ self: 'a', ...options }, [saved], constantPart(STORAGE, storage), ledger);
  const cluster = new VirtualCluster({ parts: [ledger], seed: 2 });
  cluster.storages.set('a', storage);
  const client = cluster.startAll(undefined, options).node('b').of(ledger);
  expect(await cluster.settle(client.deposit().then(() => client.state()))).toEqual({ deposits: 4, balance: 20 });
});

test('the first saved state outlasts the repairs that follow it', async () => {
  const history = await badMajority();
  for (let i = 0; i < 7; i++) {
    await history.deposit();
    await history.wait(4000);
    if (!history.cluster.running.includes('c')) await history.deploy('c');
  }
  const disputed = [...(await history.saved())].filter(([path]) => path.includes('@replaced')).map(([, state]) => state);
  expect(disputed).toHaveLength(5);
  expect(disputed).toContainEqual({ deposits: 3, balance: 15 });
});

test('a replica that cannot save its state keeps it until there is room, also across a restart with the bad build', async () => {
  const history = await badMajority({}, true);
  const blocked = { health: { state: 'repairing' }, saveFailure: expect.stringContaining('EEXIST') };
  expect(history.statusOf('c')).toMatchObject(blocked);
  await history.deploy('c', 'bad');
  await history.wait(20_000);
  expect(history.statusOf('c')).toMatchObject(blocked);
  history.blockSaving('c', false);
  await history.wait(8000);
  expect([history.statusOf('c')?.health, [...(await history.saved()).values()]]).toEqual([
    { state: 'serving' },
    [{ deposits: 3, balance: 15 }],
  ]);
});

test.each([
  ['that replica', 'c', ['a', 'b'], true],
  ['another replica', 'a', ['c'], false],
])('after a replica has failed to save its state, the operator may choose %s', async (_, chosen, copied, isCorrect) => {
  const history = await badMajority({}, true);
  await history.rollBack();
  const repair = history.cluster.settle(history.cluster.node(chosen).repairOthers({ group: 'ledger', discardUnsaved: true }));
  expect(await repair).toEqual(expect.arrayContaining(copied));
  history.cluster.run(6000);
  expect([await history.correctness(), history.statusOf('c')?.isSplit]).toEqual([[isCorrect, isCorrect, isCorrect], undefined]);
});

test.each(['good', 'bad'] as const)(
  'with a %s build, only a command with discardUnsaved discards a state that cannot be saved',
  async (build) => {
    const history = await BadBuildHistory.start({ topology: 'witness' });
    history.blockSaving('a');
    await history.deploy('a', build);
    await history.deposit();
    await history.rollBack();
    for (let i = 0; i < 2; i++)
      await expect(history.repairFrom('b')).rejects.toMatchObject({
        code: 'REPAIR_INCOMPLETE',
        message: expect.stringMatching(/a cannot save.*--discard-unsaved/),
      });
    expect(await history.correctness()).toEqual([build === 'good', true]);
    expect([await history.repairFrom('b', { discardUnsaved: true }), await history.correctness()]).toEqual([['a'], [true, true]]);
  },
);

test.each([true, false])('a state that a failed repair might have discarded is saved later, with confirm: %s', async (confirm) => {
  const history = await BadBuildHistory.start({ confirm });
  history.blockSaving('c');
  await history.deploy('c', 'bad');
  await history.deposit();
  await history.wait(4000);
  history.cluster.network.sever(['a', 'b'].map((id) => ['c', id]));
  await expect(history.repairFrom('a', { discardUnsaved: true })).rejects.toMatchObject({ code: 'REPAIR_INCOMPLETE' });
  expect(history.statusOf('c')?.saveFailure).toContain('EEXIST');
  history.blockSaving('c', false);
  history.cluster.network.heal();
  await history.wait(20_000);
  expect(history.statusOf('c')?.health?.state).toBe('serving');
  expect([...(await history.saved()).values()]).toContainEqual({ deposits: 3, balance: 13 });
});

test('with confirmation, replicas that have the chosen state keep serving although they cannot save it', async () => {
  const history = await BadBuildHistory.start({ confirm: true });
  for (const id of ['b', 'c']) history.blockSaving(id);
  await expect(history.repairFrom('a')).rejects.toMatchObject({ code: 'REPAIR_INCOMPLETE' });
  await history.deposit();
  expect([await history.correctness(), await history.linearizableState('b')]).toEqual([[true, true, true], { deposits: 3, balance: 15 }]);
});

test.each([
  ['good', 'joins the new round with its own state', []],
  ['bad', 'saves its state and copies the chosen one', [{ deposits: 3, balance: 13 }]],
] as const)('with confirmation, a replica of a %s build that has missed a repair %s', async (build, _, saved) => {
  const history = await BadBuildHistory.start({ confirm: true });
  history.cluster.run(200).stopGracefully('c');
  await history.deposit();
  await expect(history.repairFrom('a')).rejects.toMatchObject({ code: 'REPAIR_INCOMPLETE' });
  await history.deploy('c', build);
  await history.rollBack();
  history.cluster.stopGracefully('b');
  await history.deposit();
  expect(await history.linearizableState('c')).toEqual({ deposits: 4, balance: 20 });
  const savedByC = [...(await history.saved())].filter(([path]) => path.includes(`${sep}c${sep}`));
  expect(savedByC.map(([, state]) => state)).toEqual(saved);
});

test('one command discards the states of two replicas that cannot save them, and the next one does not', async () => {
  const history = await BadBuildHistory.start({ confirm: true });
  for (const id of ['b', 'c']) history.blockSaving(id);
  await history.deploy('c', 'bad');
  await history.deposit();
  await history.wait(4000);
  expect(await history.repairFrom('a', { discardUnsaved: true })).toEqual(['b', 'c']);
  await expect(history.repairFrom('a')).rejects.toMatchObject({ message: expect.stringMatching(/b cannot save.*c cannot save/) });
});

test.each([false, true])('a later command keeps a diverged state that an earlier one had copied (confirm: %s)', async (confirm) => {
  const history = await BadBuildHistory.start({ confirm });
  history.cluster.run(200).stopGracefully('c');
  await expect(history.repairFrom('a')).rejects.toMatchObject({ code: 'REPAIR_INCOMPLETE' });
  history.blockAllSaving('b');
  await history.deploy('a', 'bad');
  await history.deposit();
  await history.wait(60_000);
  await expect(history.repairFrom('a')).rejects.toMatchObject({ message: expect.stringContaining('b cannot save') });
  expect((await history.correctness())[1]).not.toBe(false);
});

test('with confirmation, a repair that would discard a write that the witness knows is refused', async () => {
  const history = await BadBuildHistory.start({ confirm: true, topology: 'witness' });
  history.cluster.run(200).stopGracefully('a').run(3000);
  await history.deposit();
  history.cluster.run(1000).stopGracefully('b');
  await history.deploy('a', 'bad');
  await history.wait(5000);
  await expect(history.repairFrom('a')).rejects.toMatchObject({ code: 'REPAIR_REFUSED' });
  await history.deploy('b');
  await history.wait(10_000);
  expect(await history.linearizableState('b')).toEqual({ deposits: 3, balance: 15 });
});
