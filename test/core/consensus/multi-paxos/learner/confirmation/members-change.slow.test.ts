import { decorate, watch$ } from '@synod/core';
import { type Entry, EntryType, type Envelope } from '@synod/core/consensus';
import { Kind } from '@synod/core/multi-paxos';
import { mergeMap } from 'rxjs';
import { expect, test } from 'vitest';
import { follow } from '../../../../../support/follow.js';
import { LedgerCluster, losing } from './ledger-cluster.js';

const isReport = ({ message }: Envelope): boolean => message.kind === Kind.confirmationReport;
const replaceC = (cluster: LedgerCluster) => follow(cluster.node('a').members.change$({ add: ['d'], remove: ['c'] }));

/** Returns the states that a watch on a node shows from now on. */
const watched = (cluster: LedgerCluster, id: string): readonly unknown[] => {
  const shown: unknown[] = [];
  watch$(cluster.on(id), 'entries').subscribe({ next: (entries) => shown.push([...entries]), error: () => {} });
  return shown;
};

test('a new member does not confirm an outvoted state with a vote from before the change', async () => {
  let stage: 'b is unaware' | 'd is unaware' | 'healed' = 'b is unaware';
  const cluster = await new LedgerCluster().boot(
    { b: 2 },
    { b: { parts: [losing((each) => isReport(each) && stage === 'b is unaware')] } },
  );
  expect(await cluster.answer(cluster.on('a').charge())).toBe(1);
  const misses = (each: Envelope) => isReport(each) && stage !== 'healed' && (stage === 'd is unaware' || each.from.node !== 'b');
  cluster.deploy('d', 2, { joins: true, parts: [losing(misses)] });
  const change = replaceC(cluster);
  cluster.run(3000);
  stage = 'd is unaware';
  const shown = watched(
    cluster.runUntil(() => change.completed, 10_000),
    'd',
  );
  expect(await cluster.run(3000).replicas('a', 'b', 'd')).toEqual([[1], [1], [2]]);
  stage = 'healed';
  expect(await cluster.run(3000).replicas('d')).toEqual([[1]]);
  expect(shown).toEqual([[1]]);
});

test('the copy of an unconfirmed state does not end a change of members', async () => {
  let isHealed = false;
  const holdsChange = ({ message }: Envelope): boolean =>
    (message as { readonly entries?: readonly Entry[] }).entries?.some(({ type }) => type === EntryType.Members) === true;
  const unaware = losing((each) => !isHealed && isReport(each) && each.from.node !== 'a' && each.from.node !== 'd');
  // Node d gets the change only in a snapshot of a, as if it had fallen behind the log.
  const offered = (each: Envelope): Envelope[] => {
    if (isHealed || !holdsChange(each)) return [each];
    const offer = { kind: Kind.snapshotOffer, next: cluster.status('a')?.applied };
    return each.from.node === 'a' && each.from.role === 'learner' ? [{ ...each, message: offer }] : [];
  };
  const copyingA = decorate('learner', (actor) => (mailbox$, context) => actor(mailbox$.pipe(mergeMap(offered)), context));
  const cluster: LedgerCluster = await new LedgerCluster().boot({ a: 2 }, { a: { parts: [unaware] } });
  void cluster.answer(cluster.on('a').charge());
  await cluster.settle(cluster.sleep(500));
  cluster.deploy('d', 2, { joins: true, parts: [unaware, copyingA] });
  const change = replaceC(cluster);
  const shown = watched(cluster, 'a');
  expect(await cluster.run(8000).replicas('a', 'b', 'd')).toEqual([[2], [1], [2]]);
  expect(cluster.status('d')?.snapshot).toBeGreaterThan(0);
  expect([change.completed, shown]).toEqual([false, []]);
  isHealed = true;
  cluster.runUntil(() => change.completed, 10_000);
  expect(await cluster.run(3000).replicas('a', 'b', 'd')).toEqual([[1], [1], [1]]);
});
