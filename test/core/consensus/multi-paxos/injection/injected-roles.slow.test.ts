import { actor as customActor, decorate, group, multiPaxos, type Part, register } from '@synod/core';
import { type Address, type Effect, type Envelope, type Message, sameBallot } from '@synod/core/consensus';
import {
  ACCEPTOR,
  type Accept,
  Acceptor,
  type InjectedRole,
  Kind,
  LEADER,
  LEARNER,
  PROPOSER,
  type RoleActor,
  type RoleContext,
  replicatedLog,
  VotingState,
} from '@synod/core/multi-paxos';
import { epaxos } from '@synod/epaxos';
import { decorate as annotate, inject, preDestroy } from 'inversify';
import { connect, filter, groupBy, ignoreElements, map, merge, mergeMap, of, partition, share, takeUntil, tap, timer } from 'rxjs';
import { describe, expect, test } from 'vitest';
import { fastPaxos } from '../../../../simulator/src/fixed-limit-fast-paxos.js';
import { counter } from '../../../../support/counters.js';
import { constantPart, part } from '../../../../support/part.js';
import { startSingleNode, VirtualCluster } from '../../../../support/virtual-cluster.js';

const PROTOCOLS = [
  ['Multi-Paxos', multiPaxos],
  ['Fast Paxos', fastPaxos],
] as const;

/** Each role's token, and a message that the role receives in every run. */
const ROLES = [
  ['proposer', PROPOSER, Kind.reply],
  ['leader', LEADER, Kind.preVoteResponse],
  ['acceptor', ACCEPTOR, Kind.prepare],
  ['learner', LEARNER, Kind.query],
] as const;

const countersWith = (protocol = multiPaxos(), ...parts: Part[]) => group('counters', protocol, counter, ...parts);

/** Checks that the group executes commands and reads, before and after all nodes restart. */
const expectToServe = (counters: ReturnType<typeof countersWith>, ...parts: Part[]): VirtualCluster => {
  const cluster = new VirtualCluster({ parts: [counters, ...parts] }).startAll();
  expect(cluster.outcome(cluster.node('a').of(counters).submit$({ add: 2 }))).toBe(2);
  cluster.crash('a', 'b', 'c').startAll();
  expect(cluster.outcome(cluster.node('b').of(counters).submit$({ add: 3 }))).toBe(5);
  expect(cluster.outcome(cluster.node('c').of(counters).query$('total'))).toBe(5);
  expect(cluster.log).toEqual([]);
  return cluster;
};

const refusalOf = (...parts: Part[]): unknown => {
  try {
    new VirtualCluster({ parts }).start('a');
  } catch (error) {
    return error;
  }
  return undefined;
};

describe.each(PROTOCOLS)('under %s', (_, protocol) => {
  test.each(ROLES)('a class with an injected service replaces the %s, and delegates to the built-in one', (role, token, kind) => {
    class Observed {
      constructor(private readonly seen: Set<string>) {}

      [kind](message: Message, from: Address, { context, delegate }: RoleContext): void {
        this.seen.add(`${context.self.role} ${message.kind}`);
        delegate(message, from);
      }
    }
    annotate(inject('seen'), Observed, 0);
    const seen = new Set<string>();
    expectToServe(
      countersWith(
        protocol(),
        part(({ bind }) => void bind(token).to(Observed)),
      ),
      constantPart('seen', seen),
    );
    expect([...seen]).toEqual([`${role} ${kind}`]);
  });

  test.each(ROLES)('each branch behind share() receives all effects of the %s, in an actor and in a decorator', (role, token) => {
    const [first, second]: [Effect[], Effect[]] = [[], []];
    const actor: RoleActor = (mailbox$, context, builtIn) => {
      const effects$ = builtIn(mailbox$, context).pipe(share());
      return merge(
        effects$.pipe(
          tap((effect) => first.push(effect)),
          ignoreElements(),
        ),
        effects$.pipe(tap((effect) => second.push(effect))),
      );
    };
    const decorator = decorate(role, (inner) => (mailbox$, context) => actor(mailbox$, context as RoleContext['context'], inner));
    expectToServe(countersWith(protocol(), constantPart(token, actor), decorator));
    expect(second.length).toBe(first.length);
  });

  test.each(ROLES)('an actor replaces the %s, without receiving admission or common messages', (_role, token, kind) => {
    const seen = new Set<string>();
    const actor: RoleActor = (mailbox$, context, builtIn) => builtIn(mailbox$.pipe(tap(({ message }) => seen.add(message.kind))), context);
    expectToServe(countersWith(protocol(), constantPart(token, actor)));
    expect(seen).toContain(kind);
    expect(seen).not.toContain(Kind.nodeInfoRequest);
    expect(seen).not.toContain('enrol');
  });
});

describe('an injected role', () => {
  test('can vote by itself, with the voting state of the built-in acceptor', () => {
    let votes = 0;
    const acceptor = {
      [Kind.accept]({ ballot, first, entries, commit }: Accept, leader: Address, { context, effects }: RoleContext): void {
        const voting = VotingState.of(context);
        if (!voting.has('may vote', Kind.accept, ballot, leader) || voting.refuses(Kind.accept, ballot, leader)) return;
        const comparison = voting.log.compareVotes(ballot, first, entries);
        if (comparison === 'contradiction') return;
        if (comparison === 'new') voting.vote(ballot, first, entries, commit);
        votes += Number(sameBallot(voting.promised, ballot));
        effects.send(leader, { kind: Kind.accepted, ballot, first, count: entries.length });
      },
    };
    expectToServe(countersWith(multiPaxos(), constantPart(ACCEPTOR, acceptor)));
    expect(votes).toBeGreaterThan(3);
  });

  test('has timers of its own, which do not replace those of the built-in role', () => {
    const fired = new Set<string>();
    const leader = {
      start: ({ effects }: RoleContext) => effects.startTimer('heartbeat', 1500, { kind: 'ownTimer' }),
      ownTimer: (_: Message, { node }: Address) => fired.add(node),
    };
    const cluster = new VirtualCluster({ parts: [countersWith(multiPaxos(), constantPart(LEADER, leader))] }).startAll();
    expect(fired).toContain(cluster.leader());
  });

  test('may be an object without a prototype, such as a module namespace', () => {
    const prepare = (message: Message, from: Address, { delegate }: RoleContext) => delegate(message, from);
    expectToServe(countersWith(multiPaxos(), constantPart(ACCEPTOR, Object.assign(Object.create(null), { prepare }))));
  });

  test('runs inside the decorators of its role', () => {
    const seen: string[] = [];
    const note = (by: string) => tap(({ message }: Envelope) => message.kind === Kind.prepare && seen.push(by));
    const actor: RoleActor = (mailbox$, context, builtIn) => builtIn(mailbox$.pipe(note('role')), context);
    const decorator = decorate('acceptor', (inner) => (mailbox$, context) => inner(mailbox$.pipe(note('decorator')), context));
    expectToServe(countersWith(multiPaxos(), constantPart(ACCEPTOR, actor), decorator));
    expect(seen.slice(0, 2)).toEqual(['decorator', 'role']);
  });

  test('may depend on an async service, may be bound with rebind, and is deactivated when its node stops', async () => {
    const calls: string[] = [];
    class Service {
      constructor(private readonly name: string) {}
      start(): void {
        calls.push(`start with ${this.name}`);
      }
      close(): void {
        calls.push('close');
      }
    }
    annotate(inject('name'), Service, 0);
    annotate(preDestroy(), Service, 'close');
    const role = part(({ bind, rebind }) => {
      bind('name')
        .toDynamicValue(async () => 'loaded')
        .inSingletonScope();
      rebind(LEARNER).to(Service);
    });
    await (await startSingleNode(countersWith(multiPaxos(), role))).stop();
    expect(calls).toEqual(['start with loaded', 'close']);
  });

  test('fails its node if its stream completes', () => {
    const actor: RoleActor = (mailbox$, context, builtIn) => builtIn(mailbox$, context).pipe(takeUntil(timer(100, context.scheduler)));
    const cluster = new VirtualCluster({ parts: [countersWith(multiPaxos(), constantPart(LEADER, actor))], mayFail: true }).startAll();
    expect(cluster.failures[0]).toMatchObject({ code: 'ACTOR_COMPLETED', role: 'leader' });
  });
});

describe('a node refuses to start with', () => {
  const handlers = { [Kind.prepare]: () => {} };
  const twice: RoleActor = (mailbox$, context, builtIn) => merge(builtIn(mailbox$, context), builtIn(mailbox$, context));

  test.each<[string, InjectedRole, string, string]>([
    ['a class bound as a constant', class {}, 'BAD_PART', 'bind(ACCEPTOR).to(YourClass)'],
    ['a number', 5 as never, 'BAD_PART', 'ACCEPTOR is bound to 5'],
    ['an object without a handler', { onPrepare() {} }, 'BAD_PART', 'handles none of its messages'],
    ['a handler that is named after the constant instead of its value', { ...handlers, preVote() {} }, 'BAD_PART', '[Kind.preVote]'],
    ['an async handler', { async prepare() {} }, 'BAD_PART', 'has an async method prepare'],
    ['a function that returns no stream', () => handlers, 'BAD_PART', 'returned no Observable'],
    ['an acceptor that never runs the built-in one', ((mailbox$) => mailbox$.pipe(ignoreElements())) as RoleActor, 'BAD_PART', 'builtIn'],
    [
      'an acceptor that starts the built-in one for each message',
      ((mailbox$, context, builtIn) => mailbox$.pipe(mergeMap((envelope) => builtIn(of(envelope), context)))) as RoleActor,
      'BAD_PART',
      'builtIn',
    ],
    ['an actor that runs the built-in role twice', twice, 'LATE_ACTOR', 'the injected actor subscribed twice'],
  ])('%s', (_, role, code, text) => {
    expect(refusalOf(countersWith(fastPaxos(), constantPart(ACCEPTOR, role)))).toMatchObject({
      code,
      message: expect.stringContaining(text),
    });
  });

  test('two bindings for one role', () => {
    const role = constantPart(ACCEPTOR, handlers);
    expect(refusalOf(countersWith(multiPaxos(), role, role))).toMatchObject({ code: 'OVERLAPPING_PARTS' });
  });

  test('a role that the protocol lacks', () => {
    const role = constantPart(LEADER, handlers);
    expect(refusalOf(group('keys', register(), role))).toMatchObject({ code: 'UNKNOWN_ROLE' });
    expect(refusalOf(group('counters', epaxos(counter, undefined, { confirm: false }), role))).toMatchObject({ code: 'UNKNOWN_ROLE' });
  });

  test('a role that is bound for the whole node', () => {
    expect(refusalOf(countersWith(), constantPart(ACCEPTOR, handlers))).toMatchObject({ code: 'BAD_PART' });
  });

  test('a role whose dependency is missing, and names that role', () => {
    const role = part(({ bind }) => void bind(ACCEPTOR).toDynamicValue((context) => context.get('audit')));
    expect(refusalOf(countersWith(multiPaxos(), role))).toMatchObject({
      code: 'MISSING_PART',
      message: expect.stringContaining('the acceptor of group counters'),
    });
  });
});

describe('a decorator', () => {
  const isSend = ({ effect }: Effect): boolean => effect === 'send';

  test('that subscribes twice is refused before any role has written, so the node starts once it is removed', () => {
    const twice = decorate('acceptor', (actor) => (mailbox$, context) => merge(...partition(actor(mailbox$, context), isSend)));
    const counters = countersWith();
    const cluster = new VirtualCluster({ parts: [counters] });
    for (const id of ['a', 'b', 'c'])
      expect(() => cluster.start(id, { parts: [counters, twice] })).toThrow(expect.objectContaining({ code: 'LATE_ACTOR' }));
    cluster.startAll(['a', 'b', 'c'], {});
    expect(cluster.outcome(cluster.node('a').of(counters).submit$({ add: 2 }))).toBe(2);
  });

  test('can run a custom actor once for each key, but cannot subscribe twice to one run', () => {
    const tickets = customActor<{ kind: 'red' | 'blue' }, { kind: 'ticket'; index: number }>({
      name: 'tickets',
      behavior: (mailbox$) => mailbox$.pipe(map(({ from }, index) => ({ effect: 'send', to: from, message: { kind: 'ticket', index } }))),
    });
    const perKind = decorate(
      'tickets',
      (inner) => (mailbox$, context) =>
        mailbox$.pipe(
          groupBy(({ message }) => message.kind),
          mergeMap((ofKind$) => inner(ofKind$, context)),
        ),
    );
    const cluster = new VirtualCluster({ parts: [tickets, perKind] });
    const client = cluster.start('a').of(tickets);
    const replies = (['red', 'red', 'blue'] as const).map((kind) => cluster.outcome(client.ask$({ kind })));
    expect(replies).toMatchObject([{ index: 0 }, { index: 1 }, { index: 0 }]);
    const twice = decorate('tickets', (inner) => (mailbox$, context) => merge(...partition(inner(mailbox$, context), isSend)));
    expect(refusalOf(tickets, twice)).toMatchObject({ code: 'LATE_ACTOR' });
  });

  test('can split the effects with connect, as the error advises', () => {
    const split = decorate(
      'acceptor',
      (actor) => (mailbox$, context) =>
        actor(mailbox$, context).pipe(
          connect((effects$) => merge(effects$.pipe(filter(isSend)), effects$.pipe(filter((effect) => !isSend(effect))))),
        ),
    );
    expectToServe(countersWith(multiPaxos(), split));
  });
});

test('replicatedLog adds the admission to an acceptor that lacks it', () => {
  const protocol = replicatedLog({
    name: 'own-acceptor/1',
    acceptor: (context, effects, placement, options) =>
      new Acceptor(context, effects, placement, new VotingState(context, effects, placement, options)),
  });
  expectToServe(countersWith(protocol));
});
