import { tracing } from '@synod/core';
import type { Address, Message } from '@synod/core/consensus';
import { expect, test } from 'vitest';
import { counters } from '../support/counters.js';
import { follow } from '../support/follow.js';
import { VirtualCluster } from '../support/virtual-cluster.js';
import { textOf } from './blocks.js';

/** Returns the messages in the page's table. */
const documentedSteps = (): readonly string[] => {
  const [, section = ''] = textOf('packages/core/src/WALKTHROUGHS.md').split('\n## The life of a command\n');
  const rows = [...section.matchAll(/^\| (\w+) → (\w+) \| `([\w:]+)` \| (nothing)?/gm)];
  return rows.map(([, from, to, kind, nothing]) => describeStep(from, to === 'itself' ? from : to, kind, nothing === undefined));
};

const describeStep = (from = '', to = '', kind = '', waits = false): string => `${from} → ${to}: ${kind}${waits ? ' (▣)' : ''}`;

/** Runs until the leader sends a heartbeat, so that a command can complete before the next one. */
const runToHeartbeat = (cluster: VirtualCluster): void => {
  let sent = false;
  const heartbeats = cluster.node(cluster.leader()).trace$.subscribe(({ event, message }) => {
    sent ||= event === 'deliver' && (message as Message).kind === 'heartbeatTimer';
  });
  while (!sent) cluster.run(1);
  heartbeats.unsubscribe();
};

test('the page lists the messages of a command in the order in which nodes deliver them', () => {
  const cluster = new VirtualCluster({ parts: [counters, tracing('messages')] }).startAll();
  const client = cluster.node(cluster.follower()).of(counters);
  follow(client.submit$({ add: 1 }));
  // By then the session is open, and the group has not yet quiesced.
  cluster.run(200);
  runToHeartbeat(cluster);

  const waited = new Set<string>();
  const observed = new Set<string>();
  for (const id of cluster.running)
    cluster.node(id).trace$.subscribe(({ event, role, from, message, awaited }) => {
      const { kind } = (message ?? {}) as Message;
      if (event === 'send' && awaited !== undefined) waited.add(`${role} ${kind}`);
      if (event !== 'deliver' || kind.endsWith('Timer')) return;
      const sender = (from as Address).role;
      observed.add(describeStep(sender, role, kind, waited.has(`${sender} ${kind}`)));
    });
  const answer = follow(client.submit$({ add: 1 }));
  cluster.run(10);
  expect(answer.value).toBe(2);
  expect([...observed]).toEqual(documentedSteps());
});
