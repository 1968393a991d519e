import type { GroupStatus } from '@synod/core';
import { expect, test } from 'vitest';
import { AvailabilityCheck } from '../../../packages/redis-store/src/server/availability-check.js';
import { PeerChannel } from '../../../packages/redis-store/src/server/peers/peer-channel.js';
import { backendOf, LocalClient } from '../support/local-client.js';

const BACKLOG = { hasExecutionBacklog: true, catchingUp: 'it lacks 90 slots of the log' };

test.each([
  ['its reads queue', true, { readQueueMs: 3000 }],
  ['it leads with a backlog', true, { ...BACKLOG, hasGroupBacklog: true }],
  ['it follows with a backlog', false, BACKLOG],
  ['its queue is short', false, { readQueueMs: 30 }],
])('a node whose probe gets no reply while %s keeps its clients: %s', async (_, isServing, gauges) => {
  const store = new LocalClient();
  const backend = backendOf(store);
  let kv: GroupStatus = { roles: ['learner'], leader: 'a' };
  const availability = new AvailabilityCheck({
    ...backend,
    peers: new PeerChannel(),
    status: () => ({ ...backend.status(), groups: { kv } }),
  });
  availability.check(true);
  await expect.poll(() => availability.whyNotServing).toBeUndefined();
  store.before = () => new Promise(() => {});
  kv = { ...kv, ...gauges };
  for (let i = 0; i < 40; i++) availability.check(true);
  expect([availability.whyNotServing === undefined, availability.isStalled]).toEqual([isServing, !isServing]);
});
