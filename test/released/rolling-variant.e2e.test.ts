import * as core from '@synod/core';
import * as consensus from '@synod/core/consensus';
import * as multiPaxos from '@synod/core/multi-paxos';
import { expect, test } from 'vitest';
import { VirtualCluster } from '../support/virtual-cluster.js';
import { ReleasedBuild } from './released-build.js';

const build = ReleasedBuild.of('be8dbbf7a');
const entries = ['', 'consensus/', 'consensus/multi-paxos/'].map((path) => import(build.url(`packages/core/dist/${path}index.js`).href));
const [released, releasedConsensus, releasedMultiPaxos] = (await Promise.all(entries)) as [
  typeof core,
  typeof consensus,
  typeof multiPaxos,
];

interface Ping {
  readonly kind: 'ping';
  readonly round: number;
}

const NODES = ['a', 'b', 'c'];
const DEFINITION = {
  initial: { total: 0 },
  commands: { add: (value: { total: number }, by: number) => (value.total += by) },
  reads: { total: (value: { total: number }) => value.total },
};

/** The pings that have arrived, as `sender>recipient round`. */
const received = new Set<string>();
const record = ({ round }: Ping, from: consensus.Address, to: consensus.Address): void =>
  void received.add(`${from.node}>${to.node} ${round}`);
const pingAll = ({ self, address }: consensus.ActorContext, effects: Pick<consensus.Effects, 'send' | 'startTimer'>): void => {
  for (const node of NODES) if (node !== self.node) effects.send(address('learner', node), { kind: 'ping', round: 7 } as Ping);
  effects.startTimer('ping', 500, { kind: 'pingDue' });
};
const messagesWith = ({ fields }: typeof consensus) => ({ learner: { ping: fields.message<Ping>('ping', { round: fields.u32 }) } });

const variant = {
  name: 'pings/1',
  rolling: true,
  wire: messagesWith(releasedConsensus),
  besides: {
    learner: (_learner: unknown, context: consensus.ActorContext, effects: consensus.Effects) => ({
      start: () => pingAll(context, effects),
      pingDue: () => pingAll(context, effects),
      ping: (message: Ping, from: consensus.Address) => record(message, from, context.self),
    }),
  },
};

/** The variant, rewritten as the changelog shows. */
const pings = multiPaxos.plugin({
  name: 'pings/1',
  messages: messagesWith(consensus),
  roles: {
    learner: {
      start: ({ context, effects }: multiPaxos.RoleContext) => pingAll(context, effects),
      pingDue: (_message: unknown, _from: unknown, { context, effects }: multiPaxos.RoleContext) => pingAll(context, effects),
      ping: (message, from, { context }) => record(message, from, context.self),
    },
  },
});

test('a rolling variant on 0.13 is replaced by its plug-in one node at a time, and the two exchange their messages', async () => {
  const before = released.replicated({ ...DEFINITION, protocol: releasedMultiPaxos.replicatedLog(variant) });
  const after = core.replicated(DEFINITION, pings);
  const cluster = new VirtualCluster().startAll(undefined, { parts: [before], createNode: released.createNode });
  let total = await cluster.settle(cluster.node('a').of(before).add(1));
  for (const id of NODES) {
    const node = cluster.stopGracefully(id).start(id, { parts: [after] });
    expect(await cluster.settle(node.of(after).add(1))).toBe(++total);
    received.clear();
    cluster.run(1000);
    expect([...received].sort()).toEqual(['a>b 7', 'a>c 7', 'b>a 7', 'b>c 7', 'c>a 7', 'c>b 7']);
  }
  expect([total, cluster.log]).toEqual([4, []]);
});

test('this release refuses the variant, and names its replacement', () => {
  expect(() => multiPaxos.replicatedLog(variant)).toThrow(
    expect.objectContaining({ code: 'BAD_OPTION', message: expect.stringContaining('plugin({ name, messages, roles })') }),
  );
});
