import * as core from '@synod/core';
import * as consensus from '@synod/core/consensus';
import * as multiPaxos from '@synod/core/multi-paxos';
import { expect, test } from 'vitest';
import { VirtualCluster } from '../support/virtual-cluster.js';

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
const messages = { learner: { ping: consensus.fields.message<Ping>('ping', { round: consensus.fields.u32 }) } };

const variant = {
  name: 'pings/1',
  rolling: true,
  wire: messages,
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
  messages,
  roles: {
    learner: {
      start: ({ context, effects }: multiPaxos.RoleContext) => pingAll(context, effects),
      pingDue: (_message: unknown, _from: unknown, { context, effects }: multiPaxos.RoleContext) => pingAll(context, effects),
      ping: (message, from, { context }) => record(message, from, context.self),
    },
  },
});

test('the plug-in that replaces a rolling variant sends its messages', () => {
  const cluster = new VirtualCluster().startAll(undefined, { parts: [core.replicated(DEFINITION, pings)] }).run(1000);
  expect([...received].sort()).toEqual(['a>b 7', 'a>c 7', 'b>a 7', 'b>c 7', 'c>a 7', 'c>b 7']);
  expect(cluster.log).toEqual([]);
});

test('this release refuses the variant, and names its replacement', () => {
  expect(() => multiPaxos.replicatedLog(variant)).toThrow(
    expect.objectContaining({ code: 'BAD_OPTION', message: expect.stringContaining('plugin({ name, messages, roles })') }),
  );
});
