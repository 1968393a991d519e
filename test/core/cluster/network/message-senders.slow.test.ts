import { decorate, group, multiPaxos, type Part } from '@synod/core';
import { type Address, type Ballot, EntryType, type Envelope, type Message } from '@synod/core/consensus';
import { type Accept, type LogProtocol, type LogVariant, plugin, type RoleContext, replicatedLog } from '@synod/core/multi-paxos';
import { SeededRandom } from '@synod/core/simulation';
import { map, merge, NEVER, tap, timer } from 'rxjs';
import { describe, expect, test } from 'vitest';
import { ROLE_TOKENS } from '../../../../packages/core/src/consensus/multi-paxos/injection/role-tokens.js';
import { deliveryOf } from '../../../../packages/core/src/node/user-actors/messages.js';
import { fastPaxos, fastPaxosLog } from '../../../simulator/src/fixed-limit-fast-paxos.js';
import { counter } from '../../../support/counters.js';
import { part } from '../../../support/part.js';
import { VirtualCluster } from '../../../support/virtual-cluster.js';
import { MessageFuzzer } from './message-fuzzer.js';

const MEMBERS = ['a', 'b', 'c'];
const BALLOT: Ballot = { round: 900, node: 'web' };

const start = async (protocol: typeof multiPaxos | typeof fastPaxos = multiPaxos, ...more: readonly Part[]) => {
  const fuzzer = new MessageFuzzer(MEMBERS, new SeededRandom(1));
  const counters = group('counters', protocol(), counter, ...more);
  const cluster = new VirtualCluster({ parts: [counters] }).startAll();
  const web = cluster.start('web', { parts: [counters, fuzzer.nodePart] });
  const add = (node = 'a'): Promise<number> => cluster.settle(cluster.node(node).of(counters).submit({ add: 1 }));
  await fuzzer.record(() => add('web'));
  const send = (from: string, to: string, message: Message & Record<string, unknown>, name = 'counters'): void => {
    fuzzer.send({ group: name, from, to }, message);
    cluster.run(50);
  };
  const refused = (why: string): number => cluster.node('b').status().counters[`frames.refused.${why}`] ?? 0;
  return { cluster, web, fuzzer, add, send, refused };
};

test.each(['proposer', 'acceptor', 'learner'])(
  'a prepare from the role %s, which cannot take the reply, is dropped and counted',
  async (role) => {
    const { cluster, add, send, refused } = await start();
    const { ballot } = cluster.node('b').status().groups.counters!;
    send(role, 'acceptor', { kind: 'prepare', ballot: BALLOT, nonce: 7, from: 3 });
    expect(refused('role')).toBe(1);
    expect(cluster.log).toContain(`frame refused: role: the acceptor of counters accepts no prepare from the ${role} on web`);
    expect(await add()).toBe(2);
    expect(cluster.node('b').status().groups.counters!.ballot).toBe(ballot);
  },
);

test('a request for a node’s metadata from another of its built-in roles is dropped', async () => {
  const { send, refused } = await start();
  send('directory', 'remarks', { kind: 'metadataRequest' }, '@nodes');
  expect(refused('role')).toBe(1);
});

test('a delivery to the router of user actors is dropped, instead of being routed forever', async () => {
  const { send, refused } = await start();
  send('@router', '@router', { ...deliveryOf({ node: 'web', role: 'shop' }, '@router', { kind: 'ping' }, 1 << 20) }, '@actors');
  expect(refused('malformed')).toBe(1);
});

test('a node logs at most ten refusals a minute, counts all, and logs again later', async () => {
  const { cluster, fuzzer, refused } = await start();
  const lines = (): number => cluster.log.filter((line) => line.startsWith('frame refused')).length;
  const reporters: string[] = [];
  for (const id of [...MEMBERS, 'web']) cluster.node(id).events$.subscribe(({ event }) => event === 'frame refused' && reporters.push(id));
  const flood = (): void => {
    for (let i = 0; i < 300; i++) fuzzer.sendDamaged();
    cluster.run(100);
  };
  flood();
  const first = lines();
  expect(first).toBeGreaterThan(0);
  expect(reporters).toHaveLength(first);
  for (const id of new Set(reporters)) expect(reporters.filter((each) => each === id).length).toBeLessThanOrEqual(10);
  expect(refused('malformed') + refused('group')).toBeGreaterThan(20);
  cluster.run(60_000);
  flood();
  expect(lines()).toBeGreaterThan(first);
});

test('a member’s role may send a kind of another role, as a plug-in that relays it does', async () => {
  const received: string[] = [];
  const relay = decorate('learner', (actor) => (mailbox$, context) => {
    const decided = { kind: 'decided', first: 0, entries: [], answer: false };
    const relayed$ = timer(100, context.scheduler).pipe(
      map(() => ({ effect: 'send', to: context.address('learner', 'b'), message: decided }) as const),
    );
    const observed$ = mailbox$.pipe(tap(({ from, message }) => message.kind === 'decided' && received.push(`${from.node}/${from.role}`)));
    return merge(actor(observed$, context), context.self.node === 'c' ? relayed$ : NEVER);
  });
  await start(multiPaxos, relay);
  expect(received).toContain('c/learner');
});

test('an error of a handler still stops the node', async () => {
  const faulty = decorate('acceptor', (actor) => (mailbox$, context) => {
    const fail = ({ message }: Envelope): void => {
      if (message.kind === 'synod:logEndRequest') throw new Error('a bug in the acceptor');
    };
    return actor(mailbox$.pipe(tap(fail)), context);
  });
  const { send } = await start(multiPaxos, faulty);
  expect(() => send('proposer', 'acceptor', { kind: 'synod:logEndRequest', id: 4, era: 0, silence: 500 })).toThrow('a bug in the acceptor');
});

test('a proposer opens a new session after a damaged request has raised the floor of its own', async () => {
  const { add, send } = await start();
  await add();
  const request = { kind: 'request', origin: 'web', seq: 2 ** 40, floor: 2 ** 40, hops: 0, learner: '', payload: Uint8Array.of(9) };
  for (let session = 0; session < 12; session++) send('proposer', 'leader', { ...request, session });
  await expect(add()).rejects.toMatchObject({ name: 'UnknownOutcomeError' });
  expect(await add()).toBe(3);
});

describe('Fast Paxos', () => {
  const proposeInEverySlot = async (fields: object) => {
    const times: number[] = [];
    let ballot = BALLOT;
    const observer = decorate('acceptor', (actor) => (mailbox$, context) => {
      const observe = ({ message }: Envelope): void => {
        if (message.kind === 'any') ballot = (message as Message & { ballot: Ballot }).ballot;
      };
      return actor(mailbox$.pipe(tap(observe)), context).pipe(
        tap((effect) => {
          const { entries = [] } = (effect.effect === 'send' ? effect.message : {}) as { entries?: readonly { time: number }[] };
          times.push(...entries.map(({ time }) => time));
        }),
      );
    });
    const started = await start(fastPaxos, observer);
    await started.add();
    const entry = {
      type: EntryType.Batch,
      time: 5,
      session: 99,
      seq: 1,
      floor: 1,
      origin: 'web',
      learner: 'a',
      payload: Uint8Array.of(9),
      ...fields,
    };
    for (let first = 0; first < 12; first++)
      for (const to of ['acceptor', 'leader']) started.send('proposer', to, { kind: 'fastPropose', ballot, first, entries: [entry] });
    expect(await started.add()).toBe(3);
    return { ...started, times };
  };

  test('a proposer cannot propose a change of members', async () => {
    const { refused } = await proposeInEverySlot({ type: EntryType.Members, firstBallot: '1.a' });
    expect(refused('malformed')).toBe(24);
  });

  test('a damaged timestamp of a proposal does not become the log time', async () => {
    const { times } = await proposeInEverySlot({ time: 2 ** 50 });
    expect(times.length).toBeGreaterThan(0);
    expect(Math.max(...times)).toBeLessThan(2 ** 50);
  });
});

describe('an acceptor that the program extends receives the accept that a peer relays', () => {
  /** The acceptor of c ignores the leader's proposals, and b relays them. */
  const relaying = (received: string[]) =>
    class {
      accept(message: Accept, from: Address, { delegate, effects, context }: RoleContext): void {
        if (context.self.node === 'b') effects.send(context.address('acceptor', 'c'), message);
        if (context.self.node === 'c' && from.role === 'leader') return;
        received.push(`${from.role} to ${context.self.node}`);
        delegate(message, context.address('leader', message.ballot.node));
      }
    };

  test.each([
    ['a plug-in', (received: string[]) => plugin({ name: 'relay/1', roles: { acceptor: relaying(received) } })],
    [
      'a bound role',
      (received: string[]) => part(({ bind }) => void bind(ROLE_TOKENS.acceptor).toConstantValue(new (relaying(received))())),
    ],
  ])('%s', async (_, extension) => {
    const received: string[] = [];
    await start(multiPaxos, extension(received));
    expect(received).toContain('acceptor to c');
  });

  test('but no other acceptor does', async () => {
    const { send, refused } = await start();
    send('acceptor', 'acceptor', { kind: 'accept', ballot: BALLOT, first: 9, entries: [], commit: 3, truncate: 0 });
    expect(refused('role')).toBe(1);
  });
});

describe('a variant of Fast Paxos', () => {
  const base = fastPaxosLog();
  const acceptor: LogProtocol['acceptor'] = (...given) => base.acceptor(...given);
  const proposer: LogProtocol['proposer'] = (...given) => base.proposer(...given);
  const name = 'variant/1';

  test.each<[string, LogVariant, number]>([
    ['with a base and its own roles accepts', { base, name, acceptor, proposer }, 0],
    ['that is a spread with its own roles accepts', { ...base, name, acceptor, proposer }, 0],
    ['whose base is such a spread accepts', { base: { ...base, acceptor, proposer }, name }, 0],
    ['that is a spread with the built-in roles refuses', { ...base, name }, 2],
    ['that extends only the learner refuses', { base, name, besides: { learner: () => ({}) } }, 2],
  ])('%s a relayed accept, and a member’s message from a proposer', async (_, variant, refusals) => {
    const { cluster, send } = await start(() => replicatedLog(variant));
    send('proposer', 'learner', { kind: 'decided', first: 0, entries: [], answer: false });
    send('acceptor', 'acceptor', { kind: 'accept', ballot: { round: 900, node: 'a' }, first: 9, entries: [], commit: 3, truncate: 0 });
    expect(['decided', 'accept'].filter((kind) => cluster.log.join().includes(`accepts no ${kind} from`))).toHaveLength(refusals);
  });
});

test('a decorated proposer receives the messages that a peer relays, but no request that needs a response', async () => {
  const { send, refused } = await start(
    multiPaxos,
    decorate('proposer', (actor) => actor),
  );
  send('proposer', 'proposer', { kind: 'busy', session: 77, seq: 3 });
  send('proposer', 'leader', { kind: 'synod:endQuiescence' });
  expect(refused('role')).toBe(0);
  send('proposer', 'acceptor', { kind: 'prepare', ballot: BALLOT, nonce: 7, from: 3 });
  expect(refused('role')).toBe(1);
});

test.each([
  ['Multi-Paxos', multiPaxos],
  ['Fast Paxos', fastPaxos],
])('%s survives a relayed request that an extended acceptor passes on with the wrong sender', async (_, protocol) => {
  const { add, send, refused } = await start(
    protocol,
    decorate('acceptor', (actor) => actor),
  );
  const ballot = { round: 900, node: 'a' };
  send('acceptor', 'acceptor', { kind: 'accept', ballot, first: 9, entries: [], commit: 3, truncate: 0 });
  send('acceptor', 'acceptor', { kind: 'heartbeat', ballot, round: 7, commit: 3, truncate: 0 });
  if (protocol === fastPaxos) send('acceptor', 'acceptor', { kind: 'any', ballot, from: 9 });
  expect(refused('role')).toBeGreaterThanOrEqual(2);
  for (const [i, member] of MEMBERS.entries()) expect(await add(member)).toBe(i + 2);
});
