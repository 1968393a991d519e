import { colocated, decorate, group, multiPaxos, type Part, quorums, type RunningNode, register } from '@synod/core';
import { type Address, type Effect, type Envelope, fields, type Message } from '@synod/core/consensus';
import {
  ACCEPTOR,
  type Accept,
  election,
  Kind,
  LEADER,
  type PluginOptions,
  plugin,
  type RoleActor,
  type RoleContext,
  VotingState,
} from '@synod/core/multi-paxos';
import { epaxos } from '@synod/epaxos';
import { mostVotes, recovery, twoThirds } from '@synod/fast-paxos';
import { decorate as annotate, ContainerModule, inject, preDestroy } from 'inversify';
import { filter, map, merge, NEVER, of, tap } from 'rxjs';
import { beforeEach, describe, expect, test } from 'vitest';
import { fastPaxos } from '../../../../simulator/src/fixed-limit-fast-paxos.js';
import { counter } from '../../../../support/counters.js';
import { constantPart } from '../../../../support/part.js';
import { startSingleNode, VirtualCluster } from '../../../../support/virtual-cluster.js';
import { FakeWorker } from '../../../threads/fake-worker.js';

interface Ping {
  readonly kind: 'ping';
  readonly x: number;
}

const ping = fields.message<Ping>('ping', { x: fields.u32 });
const NODES = ['a', 'b', 'c'];

/** The observations of the plug-ins. */
const seen: string[] = [];
beforeEach(() => void (seen.length = 0));
const distinct = (): string[] => [...new Set(seen)].sort();

const countersWith = (protocol = multiPaxos(), ...parts: Part[]) => group('counters', protocol, counter, ...parts);

/** Checks that the group executes commands and reads, before and after all nodes restart. */
const expectToServe = (counters: ReturnType<typeof countersWith>, ...parts: Part[]): VirtualCluster => {
  const cluster = new VirtualCluster({ parts: [counters, ...parts] }).startAll();
  expect(cluster.outcome(cluster.node('a').of(counters).submit$({ add: 2 }))).toBe(2);
  cluster.crash(...NODES).startAll();
  expect(cluster.outcome(cluster.node('b').of(counters).submit$({ add: 3 }))).toBe(5);
  expect(cluster.outcome(cluster.node('c').of(counters).query$('total'))).toBe(5);
  expect(cluster.log).toEqual([]);
  return cluster;
};

/** Each form of a role, as an observer that records `label` for each message of `kind` and passes it on. It may start a timer of that kind. */
const FORMS = {
  class: (label: string, kind: string, timer?: Message) =>
    class {
      start({ effects }: RoleContext): void {
        if (timer !== undefined) effects.startTimer('election', 700, timer);
      }

      [kind](message: Message, from: Address, { delegate }: RoleContext): void {
        seen.push(label);
        delegate(message, from);
      }
    },
  actor:
    (label: string, kind: string, timer?: Message): RoleActor =>
    (mailbox$, context, builtIn) =>
      merge(
        builtIn(mailbox$.pipe(tap(({ message }) => message.kind === kind && seen.push(label))), context),
        timer === undefined ? NEVER : of({ effect: 'startTimer', name: 'election', delay: 700, message: timer } as const),
      ),
};
const PAIRS = [
  ['class', 'class'],
  ['class', 'actor'],
  ['actor', 'class'],
  ['actor', 'actor'],
] as const;

/** Sends a ping to `role` on the other nodes twice a second, and records the pings that arrive. */
const pinger = (role: string) =>
  class {
    start({ context: { self, address }, effects }: RoleContext): void {
      for (const node of NODES) if (node !== self.node) effects.send(address(role, node), { kind: 'ping', x: 7 });
      effects.startTimer('ping', 500, { kind: 'pingDue' });
    }

    pingDue(_message: Message, _from: Address, role: RoleContext): void {
      this.start(role);
    }

    ping({ x }: Ping, { node }: Address, { context }: RoleContext): void {
      seen.push(`${node}>${context.self.node} ${x}`);
    }
  };
const pings = (name = 'pings/1', codec = ping) =>
  plugin({ name, messages: { learner: { ping: codec } }, roles: { learner: pinger('learner') } });

describe.each([
  ['Multi-Paxos', multiPaxos],
  ['Fast Paxos', fastPaxos],
])('under %s', (_, protocol) => {
  test.each(['class', 'actor'] as const)('the %s form observes and delegates the built-in messages of each role', (form) => {
    const observer = FORMS[form];
    const roles = {
      proposer: observer('proposer', Kind.reply),
      leader: observer('leader', Kind.promise),
      acceptor: observer('acceptor', Kind.prepare),
      learner: observer('learner', Kind.query),
    };
    expectToServe(countersWith(protocol(), plugin({ name: 'observer/1', roles })));
    expect(distinct()).toEqual(['acceptor', 'leader', 'learner', 'proposer']);
  });

  test('a plug-in is installed, upgraded and removed node by node, while a client without it writes', async () => {
    const plain = countersWith(protocol());
    const cluster = new VirtualCluster({ parts: [plain] });
    const nodes = await cluster.settle(Promise.all(NODES.map((id) => cluster.startAsync(id))));
    const client = cluster.run(2000).start('client');
    const appended = fields.withLater<Ping, { y: number }>(ping, { y: fields.u32 });
    let total = 0;
    // The numbers of links that carry pings after each restart.
    for (const [parts, links] of [
      [[pings()], [0, 2, 6]],
      [[pings('pings/1', appended)], [6, 6, 6]],
      [[pings('pings/2')], [2, 2, 6]],
      [[], [2, 0, 0]],
    ] as const) {
      const counters = countersWith(protocol(), ...parts);
      for (const [i, id] of NODES.entries()) {
        await cluster.settle((nodes[i] as RunningNode).stop());
        const node = (nodes[i] = await cluster.settle(cluster.startAsync(id, { parts: [counters] })));
        for (const caller of [node.of(counters), client.of(plain)])
          expect(cluster.run(600).outcome(caller.submit$({ add: 1 }))).toBe(++total);
        seen.length = 0;
        cluster.run(600);
        expect(distinct()).toHaveLength(links[i] as number);
      }
    }
    expect(cluster.log).toEqual([]);
  });

  test('a client runs only the proposer of a plug-in, which sends messages to the other roles', () => {
    const counters = countersWith(
      protocol(),
      plugin({ name: 'pings/1', messages: { learner: { ping } }, roles: { proposer: pinger('learner'), learner: pinger('learner') } }),
    );
    const cluster = new VirtualCluster({ parts: [counters] }).startAll();
    expect(cluster.outcome(cluster.start('client').of(counters).submit$({ add: 2 }))).toBe(2);
    cluster.run(1000);
    expect(distinct().filter((link) => link.includes('client'))).toEqual(['client>a 7', 'client>b 7', 'client>c 7']);
  });

  test('plug-ins in worker threads exchange messages, and a node without them drops those', async () => {
    const cluster = new VirtualCluster();
    const clients = [];
    for (const id of NODES) {
      const observer = plugin({ name: 'observer/1', roles: { learner: FORMS.actor('never', 'ping') } });
      const counters = countersWith(protocol(), ...(id === 'c' ? [] : [pings(), observer]));
      const node = await cluster.settle(cluster.startAsync(id, { parts: [counters, new FakeWorker({ counters }).part] }));
      clients.push(node.of(counters));
    }
    cluster.run(2000);
    for (const [i, client] of clients.entries()) expect(await cluster.settle(client.submit({ add: 1 }))).toBe(i + 1);
    expect(distinct()).toEqual(['a>b 7', 'b>a 7']);
    expect(cluster.log).toEqual([]);
  });
});

test('the acceptors of a bound role can forward proposals to each other', () => {
  const relay = (message: Accept, from: Address, { context, effects, delegate }: RoleContext): void => {
    if (from.role === 'leader') for (const node of NODES) if (node !== from.node) effects.send(context.address('acceptor', node), message);
    delegate(message, context.address('leader', message.ballot.node));
  };
  const onlyLocalAccepts = decorate(
    'leader',
    (inner) => (mailbox$, context) =>
      inner(mailbox$, context).pipe(
        filter((effect) => effect.effect !== 'send' || effect.message.kind !== Kind.accept || effect.to.node === context.self.node),
      ),
  );
  expectToServe(countersWith(multiPaxos(), onlyLocalAccepts, constantPart(ACCEPTOR, { [Kind.accept]: relay })));
});

describe.each(PAIRS)('with the forms %s and %s', (first, second) => {
  test('a message passes the decorators, the plug-ins from last to first, and then a bound role', () => {
    const counters = countersWith(
      multiPaxos(),
      plugin({ name: 'first/1', roles: { acceptor: FORMS[first]('first', Kind.prepare) } }),
      decorate('acceptor', (inner) => (mailbox$, context) => FORMS.actor('decorator', Kind.prepare)(mailbox$, context, inner)),
      plugin({ name: 'second/1', roles: { acceptor: FORMS[second]('second', Kind.prepare) } }),
      constantPart(ACCEPTOR, first === 'class' ? FORMS.actor('bound', Kind.prepare) : new (FORMS.class('bound', Kind.prepare))()),
    );
    expectToServe(counters);
    expect(seen.slice(0, 4)).toEqual(['decorator', 'second', 'first', 'bound']);
  });

  test('a message sent after delegating follows the record of the built-in role, and so waits for the disk', () => {
    const acceptor = {
      [Kind.prepare](message: Message, from: Address, { delegate, effects }: RoleContext): void {
        delegate(message, from);
        effects.send(from, { kind: 'ping', x: 7 });
      },
    };
    const order: string[] = [];
    const record = (effect: Effect) => order.push(effect.effect === 'send' ? effect.message.kind : effect.effect);
    const counters = countersWith(
      multiPaxos(),
      plugin({ name: 'first/1', roles: { acceptor: FORMS[first]('first', Kind.prepare) } }),
      plugin({ name: 'sender/1', messages: { leader: { ping } }, roles: { acceptor } }),
      plugin({ name: 'second/1', roles: { acceptor: FORMS[second]('second', Kind.prepare) } }),
      decorate('acceptor', (inner) => (mailbox$, context) => inner(mailbox$, context).pipe(tap(record))),
    );
    new VirtualCluster({ parts: [counters] }).startAll();
    const promise = order.indexOf(Kind.promise);
    const relevant = order.slice(0, promise + 2).filter((each) => ['persist', Kind.promise, 'ping'].includes(each));
    expect(relevant.slice(-3)).toEqual(['persist', Kind.promise, 'ping']);
  });

  // The last two kinds are those of a built-in timer and of a common handler.
  test.each(['due', Kind.promise, Kind.electionTimer, Kind.nodeInfoRequest])(
    'each receives only its own timer, although both have the name "election" and the message %s',
    (kind) => {
      const message = { kind };
      const counters = countersWith(
        multiPaxos(),
        plugin({ name: 'first/1', roles: { leader: FORMS[first]('first', kind, message) } }),
        plugin({ name: 'second/1', roles: { leader: FORMS[second]('second', kind, message) } }),
      );
      const cluster = new VirtualCluster({ parts: [counters] }).startAll();
      expect(cluster.outcome(cluster.node('a').of(counters).submit$({ add: 2 }))).toBe(2);
      expect(seen.sort()).toEqual(['first', 'first', 'first', 'second', 'second', 'second']);
    },
  );
});

describe('a plug-in', () => {
  test.each(['class', 'actor'] as const)('in the %s form receives neither the messages of other plug-ins, nor foreign timers', (form) => {
    const spies = ['ping', 'pingDue', Kind.electionTimer, 'enrol'].map((kind) => {
      const spy = FORMS[form]('spy', kind);
      return plugin({ name: `${kind}/1`, roles: { learner: spy, leader: spy, acceptor: spy } });
    });
    expectToServe(countersWith(multiPaxos(), pings(), ...spies));
    expect(distinct()).toEqual(['a>b 7', 'a>c 7', 'b>a 7', 'b>c 7', 'c>a 7', 'c>b 7']);
  });

  test('can also send itself the message of its timer, although another plug-in and a bound role use that kind', () => {
    const selfSender = (label: string) => ({
      start({ context, effects }: RoleContext): void {
        effects.send(context.self, { kind: 'due' });
        effects.startTimer('due', 700, { kind: 'due' });
      },
      due: () => void seen.push(label),
    });
    const plugins = ['p', 'q'].map((name) => plugin({ name, roles: { leader: selfSender(name) } }));
    new VirtualCluster({ parts: [countersWith(multiPaxos(), ...plugins, constantPart(LEADER, selfSender('bound')))] }).startAll(['a']);
    expect(seen.sort()).toEqual(['bound', 'bound', 'p', 'p', 'q', 'q']);
  });

  test('stops only its own timer', () => {
    const stopper = plugin({
      name: 'stopper/1',
      roles: { leader: { start: ({ effects }: RoleContext) => effects.stopTimer('election') } },
    });
    expectToServe(
      countersWith(multiPaxos(), plugin({ name: 'p/1', roles: { leader: FORMS.class('fired', 'due', { kind: 'due' }) } }), stopper),
    );
    expect(seen).toHaveLength(6);
  });

  test('as an actor receives its own messages, which never reach the built-in role, and may copy the effects of that role', () => {
    const learner: RoleActor = (mailbox$, context, builtIn) =>
      FORMS.actor(`at ${context.self.node}`, 'ping')(mailbox$, context, builtIn).pipe(map((effect) => ({ ...effect })));
    const roles = { acceptor: pinger('learner'), learner, leader: learner };
    expectToServe(countersWith(multiPaxos(), plugin({ name: 'p/1', messages: { learner: { ping } }, roles })));
    expect(distinct()).toEqual(['at a', 'at b', 'at c']);
  });

  test('without a role for its message drops that message', () => {
    expectToServe(
      countersWith(multiPaxos(), plugin({ name: 'p/1', messages: { learner: { ping } }, roles: { leader: pinger('learner') } })),
    );
    expect(seen).toEqual([]);
  });

  test.each([
    ['class', { [Kind.prepare]: () => {} }],
    ['actor', ((mailbox$, context, builtIn) => builtIn(mailbox$.pipe(filter(isNoPrepare)), context)) as RoleActor],
  ])('in the %s form drops a message that it does not delegate', (_, acceptor) => {
    const cluster = new VirtualCluster({ parts: [countersWith(multiPaxos(), plugin({ name: 'p/1', roles: { acceptor } }))] }).startAll();
    expect(() => cluster.leader()).toThrow('no node is the leader');
  });

  test('injects services into a class and an actor, also async ones that it binds itself, and is deactivated with its node', async () => {
    class Learner {
      constructor(private readonly name: string) {}
      start(): void {
        seen.push(`class with ${this.name}`);
      }
      close(): void {
        seen.push('closed');
      }
    }
    annotate(inject('own'), Learner, 0);
    annotate(preDestroy(), Learner, 'close');
    const create =
      (own: unknown, ofNode: unknown): RoleActor =>
      (mailbox$, context, builtIn) => {
        seen.push(`actor with ${own} and ${ofNode}`);
        return builtIn(mailbox$, context);
      };
    const services = new ContainerModule(async ({ bind }) => {
      await Promise.resolve();
      bind('own')
        .toDynamicValue(async () => 'loaded')
        .inSingletonScope();
    });
    const part = plugin({ name: 'p/1', roles: { learner: Learner, leader: { inject: ['own', 'ofNode'], create } } }, services);
    await (await startSingleNode(countersWith(multiPaxos(), part), constantPart('ofNode', 7))).stop();
    expect(seen).toEqual(['actor with loaded and 7', 'class with loaded', 'closed']);
  });

  test('has an instance of its class in each group on each node', () => {
    const instances = new Set<object>();
    class Leader {
      start(): void {
        instances.add(this);
      }
    }
    const [protocol, part] = [multiPaxos(), plugin({ name: 'p/1', roles: { leader: Leader } })];
    new VirtualCluster({ parts: ['x', 'y'].map((name) => group(name, protocol, counter, part)) }).startAll();
    expect(instances.size).toBe(6);
  });

  test('as a class has no effect that persists', () => {
    const acceptor = { start: ({ effects }: RoleContext) => void seen.push(...Object.keys(effects)) };
    new VirtualCluster({ parts: [countersWith(multiPaxos(), plugin({ name: 'p/1', roles: { acceptor } }))] }).start('a');
    expect(distinct()).toEqual(['notify', 'send', 'startTimer', 'stopTimer', 'trace']);
  });

  test('fails its node if a handler throws', () => {
    const acceptor = { [Kind.prepare]: () => expect.unreachable('broken') };
    const parts = [countersWith(multiPaxos(), plugin({ name: 'p/1', roles: { acceptor } }), pings())];
    const { failures } = new VirtualCluster({ parts, mayFail: true }).startAll();
    expect(failures[0]).toMatchObject({ code: 'ACTOR_FAILED', role: 'acceptor', message: expect.stringContaining('broken') });
  });

  test.each([
    ['no role', {}],
    ['another role', { learner: { ping } }],
  ])('fails its node if it sends a message that %s declares', (_, messages) => {
    const parts = [countersWith(multiPaxos(), plugin({ name: 'p/1', messages, roles: { acceptor: pinger('leader') } }))];
    const { failures } = new VirtualCluster({ parts, mayFail: true }).startAll();
    expect(failures[0]).toMatchObject({
      code: 'BAD_PART',
      message: expect.stringMatching(/group counters.*plug-in p\/1, declare ping in messages\.leader/),
    });
  });

  test.each(NODES)('carries a strategy, which makes %s the leader', (node) => {
    const preferring = plugin(
      { name: 'p/1' },
      election(() => [node]),
    );
    expect(expectToServe(countersWith(fastPaxos(), preferring)).leader()).toBe(node);
  });

  test('carries quorums, which the stored votes and the other nodes must match', () => {
    const acceptor = { start: ({ context }: RoleContext) => void VotingState.of(context) };
    const five = ['a', 'b', 'c', 'd', 'e'];
    const counters = countersWith(fastPaxos(), plugin({ name: 'p/1', roles: { acceptor } }, quorums(twoThirds)));
    const cluster = new VirtualCluster({ topology: colocated(five), parts: [countersWith(fastPaxos())] }).startAll();
    expect(() => cluster.restart('a', { parts: [counters] })).toThrow(expect.objectContaining({ code: 'CHANGED_ACCEPTORS' }));
    cluster
      .start('client', { parts: [counters] })
      .of(counters)
      .submit$({ add: 1 })
      .subscribe({ error() {} });
    expect(cluster.run(2000).node('b').status().refusal).toContain('another protocol');
  });
});

const isNoPrepare = ({ message }: Envelope): boolean => message.kind !== Kind.prepare;

describe('a node refuses to start with', () => {
  const declaring = (role: string, kind: string) => plugin({ name: 'p/1', messages: { [role]: { [kind]: fields.message(kind, {}) } } });
  const withRoles = (roles: PluginOptions['roles'] = {}) => countersWith(fastPaxos(), plugin({ name: 'p/1', roles }));
  const twice: RoleActor = (mailbox$, context, builtIn) => merge(builtIn(mailbox$, context), builtIn(mailbox$, context));
  const recovering = (name: string) => plugin({ name }, recovery(mostVotes));
  class Ticker {
    start({ effects }: RoleContext): void {
      effects.startTimer('tick', 700, { kind: 'tick' });
    }
  }
  const lacking = plugin({ name: 'p/1', messages: { leader: { ping } }, roles: { leader: { start() {} } as never } });

  test.each<[string, Part[], string, string]>([
    [
      'a repeated name',
      [countersWith(fastPaxos(), plugin({ name: 'pings/1' }), pings())],
      'OVERLAPPING_PARTS',
      'two plug-ins named pings/1',
    ],
    ['a built-in kind', [countersWith(multiPaxos(), declaring('leader', Kind.prepare))], 'BAD_OPTION', 'already uses the kind "prepare"'],
    ['a kind of Fast Paxos', [countersWith(fastPaxos(), declaring('acceptor', 'any'))], 'BAD_OPTION', 'already uses the kind "any"'],
    ["another plug-in's kind", [countersWith(fastPaxos(), pings(), declaring('learner', 'ping'))], 'BAD_OPTION', 'the kind "ping"'],
    ['a register', [group('keys', register(), pings())], 'UNKNOWN_ROLE', 'has the plug-in pings/1'],
    ['EPaxos', [group('counters', epaxos(counter, undefined, { confirm: false }), pings())], 'UNKNOWN_ROLE', 'has the plug-in pings/1'],
    ['a plug-in outside a group', [countersWith(), pings()], 'BAD_PART', 'plug-in pings/1 is a part of the node'],
    ['a strategy of another protocol', [countersWith(multiPaxos(), recovering('p/1'))], 'OVERLAPPING_PARTS', 'does not accept recovery'],
    ['one strategy in two plug-ins', [countersWith(fastPaxos(), recovering('p/1'), recovering('q/1'))], 'OVERLAPPING_PARTS', 'recovery'],
    [
      'one plug-in with a strategy twice',
      [countersWith(fastPaxos(), recovering('p/1'), recovering('p/1'))],
      'OVERLAPPING_PARTS',
      'two plug-ins named p/1',
    ],
    ['two versions of a plug-in', [countersWith(fastPaxos(), recovering('p/1'), recovering('p/2'))], 'OVERLAPPING_PARTS', 'p/1 and p/2'],
    [
      'a timer without its method',
      [withRoles({ leader: Ticker })],
      'BAD_PART',
      'plug-in p/1 in group counters has no method tick for the message of its timer. Add that method to class Ticker',
    ],
    ['a message without its method', [countersWith(fastPaxos(), lacking)], 'BAD_PART', 'plug-in p/1 in group counters has no method ping'],
    ['a class without a handler', [withRoles({ acceptor: class {} })], 'BAD_PART', 'handles none of its messages'],
    ['an async handler', [withRoles({ acceptor: { async prepare() {} } })], 'BAD_PART', 'has an async method prepare'],
    ['an actor that never runs the built-in role', [withRoles({ leader: () => NEVER })], 'BAD_PART', 'does not subscribe to builtIn'],
    ['an actor that runs it twice', [withRoles({ leader: twice })], 'LATE_ACTOR', 'plug-in p/1 subscribed twice'],
    ['a missing service', [withRoles({ leader: { inject: ['audit'] as never, create: () => twice } })], 'MISSING_PART', 'audit'],
    [
      'a provider without a result',
      [withRoles({ leader: { inject: [], create: () => undefined as never } })],
      'BAD_PART',
      'returned undefined',
    ],
  ])('%s', async (_, parts, code, text) => {
    await expect(startSingleNode(...parts)).rejects.toMatchObject({ code, message: expect.stringContaining(text) });
  });
});

test.each<[string, unknown, ...unknown[]]>([
  ['has no name', undefined],
  ['has no name', { name: '' }],
  ['wire is not an option', { name: 'p/1', wire: {} }],
  ['roles is null', { name: 'p/1', roles: null }],
  ['roles names the unknown role voter', { name: 'p/1', roles: { voter: {} } }],
  ['messages names the unknown role ping', { name: 'p/1', messages: { ping } }],
  ['messages.leader.ping is not a codec', { name: 'p/1', messages: { leader: { ping: { x: fields.u32 } } } }],
  ['messages.leader.pong is a codec of the kind "ping"', { name: 'p/1', messages: { leader: { pong: ping } } }],
  ['is a codec of the kind "ping"', { name: 'p/1', messages: { leader: { pong: fields.withLater(ping, { y: fields.u32 }) } } }],
  ['roles.leader is not a role', { name: 'p/1', roles: { leader: 5 } }],
  ['roles.leader is not a role', { name: 'p/1', roles: { leader: { inject: [] } } }],
  ['part 1 of plug-in p/1 is not a part', { name: 'p/1' }, mostVotes],
])('plugin(…) throws: %s', (text, options, ...parts) => {
  expect(() => plugin(options as never, ...(parts as never[]))).toThrow(text);
});

test('the types check each handler against its message, and each provider against its services', () => {
  class Audit {
    readonly kinds: string[] = [];
  }
  class OtherPing {
    ping(_message: { kind: 'ping'; x: string }): void {}
  }
  const [name, messages] = ['p/1', { leader: { ping } }];
  const plugins = [
    plugin({ name, messages, roles: { leader: { ping: ({ x }, { node }, { context }) => void (context.gauges[node] = x.toFixed()) } } }),
    plugin({
      name,
      roles: {
        leader: (mailbox$, context, builtIn) => builtIn(mailbox$, context),
        acceptor: {
          inject: [Audit],
          create: (audit) => (mailbox$, context, builtIn) =>
            builtIn(mailbox$.pipe(tap(({ message }) => audit.kinds.push(message.kind))), context),
        },
      },
    }),
    // @ts-expect-error The class lacks the method `ping`.
    plugin({ name, messages, roles: { leader: Audit } }),
    // @ts-expect-error The method expects another message.
    plugin({ name, messages, roles: { leader: OtherPing } }),
    // @ts-expect-error `create` expects another service.
    plugin({ name, roles: { leader: { inject: [Audit], create: (other: OtherPing) => other } } }),
    // @ts-expect-error An actor returns effects.
    plugin({ name, roles: { leader: () => 5 } }),
  ];
  expect(plugins.map((each) => each.name)).toEqual(Array(6).fill(name));
});
