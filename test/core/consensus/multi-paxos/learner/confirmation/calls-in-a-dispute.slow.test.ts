import { expect, test } from 'vitest';
import { follow } from '../../../../../support/follow.js';
import { LedgerCluster } from './ledger-cluster.js';

const SOON = { deadline: 3000 };

test.each(['a', 'b', 'client'])('a change feed on %s survives a dispute of a minute, and fails once no replica is running', async (id) => {
  const cluster = await new LedgerCluster().boot({ b: 2 });
  cluster.deploy('client', 1).run(500);
  /** A feed requests its next page in a promise callback, which needs the event loop. */
  const wait = async (ms: number) => {
    for (let left = ms; left > 0; left -= 250) await cluster.run(250).settle(Promise.resolve());
  };
  const events: unknown[] = [];
  cluster
    .node(id)
    .of(cluster.program(id).group)
    .changes$()
    .subscribe({ next: ({ result }) => events.push(result), error: ({ code }) => events.push(code) });
  await wait(10_000);
  await cluster.answer(cluster.on('a').note(7));
  await wait(10_000);
  cluster.stop('c');
  expect(await cluster.answer(cluster.on('a').charge(undefined, SOON))).toBe('UNKNOWN_OUTCOME');
  await wait(65_000);
  expect(events).toEqual([1]);
  cluster.deploy('c', 2);
  await wait(10_000);
  await cluster.answer(cluster.on('a').note(8));
  await wait(10_000);
  expect(events).toEqual([1, 2, 3]);
  if (id !== 'client') return;
  for (const member of ['a', 'b', 'c']) cluster.stop(member);
  await wait(60_000);
  expect(events).toEqual([1, 2, 3, 'UNAVAILABLE']);
});

test('a change feed fails once a dispute has lasted five minutes', async () => {
  const cluster = await new LedgerCluster().boot({ b: 2 });
  const feed = follow(cluster.node('a').of(cluster.program('a').group).changes$());
  await cluster.settle(cluster.sleep(500));
  expect(await cluster.stop('c').answer(cluster.on('a').charge(undefined, SOON))).toBe('UNKNOWN_OUTCOME');
  await cluster.run(290_000).settle(Promise.resolve());
  expect(feed.error).toBeUndefined();
  await cluster.run(15_000).settle(Promise.resolve());
  expect(feed.error).toMatchObject({ code: 'UNAVAILABLE' });
});

test('the refusal of a keyed retry does not deny that the first attempt may have run', async () => {
  const cluster = await new LedgerCluster().boot({ b: 2 });
  cluster.stop('c');
  const charge = (options = {}) => cluster.on('a').charge(undefined, { ...SOON, idempotencyKey: 'order 1', ...options });
  expect(await cluster.answer(charge())).toBe('UNKNOWN_OUTCOME');
  const message = expect.stringMatching(/othing happened in this attempt\. An earlier call with the same idempotencyKey may have run/);
  await expect(cluster.settle(charge())).rejects.toMatchObject({ code: 'REPLICAS_DISAGREE', message });
  await expect(cluster.settle(charge({ signal: AbortSignal.abort() }))).rejects.toMatchObject({ code: 'UNAVAILABLE', message });
  await expect(cluster.settle(charge({ idempotencyKey: undefined }))).rejects.toThrow(/Nothing happened$/);
  cluster.deploy('c', 1).run(5000);
  expect(await cluster.answer(charge())).toBe(1);
  expect(await cluster.answer(cluster.on('a').entries())).toEqual([1]);
});
