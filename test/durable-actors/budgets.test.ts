import { silentLogger } from '@synod/core';
import { DurableActor, type DurableActorsOptions, durableActors } from '@synod/durable-actors';
import { testActors } from '@synod/durable-actors/testing';
import { expect, test } from 'vitest';
import { ActorCluster } from './actor-cluster.js';

class Cart extends DurableActor {
  state = { note: '' };

  write(length: number) {
    this.state.note = 'x'.repeat(length);
  }
  notify(key: string, messages: number) {
    for (let i = 0; i < messages; i++) this.send(Cart, key).fail();
  }
  fail() {
    throw new Error('failed');
  }
}

const start = async (options: Omit<DurableActorsOptions, 'actors'>) => {
  const warnings: string[] = [];
  const logger = { ...silentLogger, warn: (message: string) => void (message.includes('%') && warnings.push(message)) };
  const bed = await testActors(durableActors({ actors: { Cart }, ...options }), { logger });
  /** Returns the new warnings about budgets. */
  const logged = async (): Promise<string[]> => {
    await bed.advance(500);
    return warnings.splice(0);
  };
  return { ...bed, logged };
};

test('a node warns when the keys reach 80% of their budget, when they fill it, and ten minutes later', async () => {
  const { actors, advance, logged } = await start({ maxIdempotencyBytes: 3100 });
  let keys = 0;
  const addKeys = async (count: number): Promise<string[]> => {
    for (let i = 0; i < count; i++) await actors.Cart('ada', { idempotencyKey: `k${keys++}` }).write(1);
    return logged();
  };
  expect(await addKeys(7)).toEqual([]);
  expect(await addKeys(1)).toEqual([expect.stringContaining('the idempotency keys use 87% of maxIdempotencyBytes (3100)')]);
  expect(await addKeys(1)).toEqual([]);
  expect(await addKeys(1)).toEqual([expect.stringContaining('106%')]);
  const refusal = { code: 'IDEMPOTENCY_KEYS_FULL', message: expect.not.stringContaining('idempotencyRetention') };
  await expect(addKeys(1)).rejects.toMatchObject(refusal);
  expect(await logged()).toEqual([]);
  await advance(600_000);
  await expect(addKeys(1)).rejects.toThrow('Raise maxIdempotencyBytes');
  expect(await logged()).toHaveLength(1);
});

test('a node warns when the store or an inbox reaches 80% of its limit', async () => {
  const { actors, logged } = await start({ maxStoredBytes: 100_000, maxInboxMessages: 10 });
  await actors.Cart('ada').write(60_000);
  await actors.Cart('ada').notify('ben', 7);
  await actors.Cart('ada').notify('eve', 7);
  expect(await logged()).toEqual([]);
  await actors.Cart('ada').notify('ben', 1);
  expect(await logged()).toEqual([expect.stringContaining('the fullest inbox uses 80% of maxInboxMessages')]);
  await actors.Cart('ada').write(75_000);
  expect(await logged()).toEqual([expect.stringMatching(/the actors use 8\d% of maxStoredBytes/)]);
});

test('the status has the limits, and follows the fullest inbox while inboxes drain', async () => {
  const options = { maxStoredBytes: 90_000, maxInboxMessages: 70, maxAttempts: 2, minBackoff: 10_000 };
  const cluster = new ActorCluster(() => durableActors({ actors: { Cart }, ...options }));
  const status = () => cluster.node('b').status().groups.actors?.durableActors;
  await cluster.actors('a').Cart('ada').notify('ben', 2);
  await cluster.actors('a').Cart('ada').notify('eve', 3);
  await cluster.sleep(1000);
  expect(status()).toMatchObject({ maxStoredBytes: 90_000, maxInboxMessages: 70, messages: 5, largestInbox: 3 });
  await cluster.sleep(11_000);
  expect(status()).toMatchObject({ messages: 3, largestInbox: 2 });
  await cluster.sleep(22_000);
  expect(status()).toMatchObject({ messages: 0, largestInbox: 0 });
});
