import { multiPaxos, replicated } from '@synod/core';
import { expect, test } from 'vitest';
import { findingsIn } from '../../support/findings.js';
import { VirtualCluster } from '../../support/virtual-cluster.js';

const MAX_PASSING_BYTES = 10_000;

test('a proposal that stays unchosen for seconds fails the verdict, until it is chosen', async () => {
  const notes = replicated({
    protocol: multiPaxos(),
    initial: { text: '' },
    commands: { set: (note, text: string) => void (note.text = text) },
  });
  const cluster = new VirtualCluster({ parts: [notes] }).startAll();
  const leader = cluster.node(cluster.leader());
  const verdict = () => Object.values(leader.status().groups)[0]?.verdict;
  const transport = cluster.memoryNetwork.find(cluster.leader())!;
  const { send } = transport;
  transport.send = (node, frame) => frame.length > MAX_PASSING_BYTES || send.call(transport, node, frame);
  const written = leader.of(notes).set('x'.repeat(2 * MAX_PASSING_BYTES), { deadline: 20_000 });
  await cluster.settle(cluster.sleep(3000));
  expect(verdict()).toMatchObject({ writes: true });
  cluster.run(3000);
  expect(verdict()).toMatchObject({ writes: false, cause: 'PROPOSAL_STALLED' });
  expect(findingsIn(cluster)[0]).toMatchObject({ code: 'PROPOSAL_STALLED', weight: 'nothing commits' });
  transport.send = send;
  cluster.run(3000);
  expect(verdict()).toMatchObject({ writes: true });
  await cluster.settle(written);
});
