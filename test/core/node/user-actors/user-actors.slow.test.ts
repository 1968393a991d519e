import {
  type ActorEffect,
  type ActorOptions,
  actor,
  colocated,
  createNode,
  decorate,
  group,
  logger,
  MemoryStorage,
  type Message,
  memoryStorage,
  msgpack,
  multiPaxos,
  type Part,
  react,
  replicated,
  silentLogger,
  state,
  topology,
} from '@synod/core';
import { calm, quickDisk, simulated, World } from '@synod/core/simulation';
import { logStorage } from '@synod/storage-file/log';
import { filter, finalize, firstValueFrom, from, interval, map, merge, mergeMap, takeWhile, tap } from 'rxjs';
import { describe, expect, test } from 'vitest';
import { oldCopies } from '../../../../packages/core/src/simulation/faults/disk.js';
import { startSingleNode, VirtualCluster } from '../../../support/virtual-cluster.js';

type Request =
  { kind: 'add'; value: unknown } | { kind: 'list' | 'compact' | 'throw' | 'complete' | 'ignore' } | { kind: 'emit'; effect: unknown };
type Reply = { kind: 'values'; values: unknown[] };

const codec = msgpack<unknown>();

/** Persists each value as a record, and replies with all values. */
const listActor = (options: Partial<ActorOptions<Request, Reply>> = {}) =>
  actor<Request, Reply>({
    name: 'list',
    behavior: (mailbox$, { recovered }) => {
      const values = [...(recovered.checkpoint ?? []), ...recovered.records].map((bytes) => codec.decode(bytes));
      return mailbox$.pipe(
        takeWhile(({ message }) => message.kind !== 'complete'),
        mergeMap(({ from, message }): ActorEffect<Reply>[] => {
          const reply: ActorEffect<Reply> = { effect: 'send', to: from, message: { kind: 'values', values } };
          if (message.kind === 'throw') throw new Error('requested');
          if (message.kind === 'emit') return [message.effect as ActorEffect];
          if (message.kind === 'compact') return [{ effect: 'checkpoint', state: values.map((value) => codec.encode(value)) }, reply];
          if (message.kind !== 'add') return message.kind === 'list' ? [reply] : [];
          values.push(message.value);
          return [{ effect: 'persist', record: codec.encode(message.value) }, reply];
        }),
      );
    },
    ...options,
  });

/** Starts nodes a and b on simulated disks. */
const startPair = (parts: (id: string) => readonly Part[], topology = colocated(['a', 'b'])): VirtualCluster =>
  new VirtualCluster({ topology, parts, network: calm, disk: quickDisk, mayFail: true }).startAll();

const powerCycle = (cluster: VirtualCluster): void => {
  cluster.restart('a');
  cluster.run(1000);
};

const values = (...list: unknown[]): Reply => ({ kind: 'values', values: list });
const counter = group('counter', multiPaxos(), state({ initial: { n: 0 }, apply: (value, by: number) => (value.n += by), read: () => 0 }));

describe('messages', () => {
  const list = listActor();

  test('each node has its own instance, whatever its roles', () => {
    const cluster = startPair(() => [list, counter], topology({ a: ['proposer', 'leader', 'learner'], b: ['acceptor'] }));
    const client = cluster.node('a').of(list);
    expect(cluster.outcome(client.ask$({ kind: 'add', value: 1 }))).toEqual(values(1));
    expect(cluster.outcome(client.ask$({ kind: 'add', value: new Date(2) }, { node: 'b' }))).toEqual(values(new Date(2)));
    expect(cluster.outcome(cluster.node('a').of(counter).submit$(1))).toBe(1);
  });

  test('an actor sends to another actor on another node, and receives its reply', () => {
    const received: unknown[] = [];
    const caller = actor<Reply, Request>({
      name: 'caller',
      behavior: react((context, effects) => ({
        start: () => effects.send(context.address('list', 'b'), { kind: 'list' }),
        values: (message, from) => void received.push(message, from),
      })),
    });
    powerCycle(startPair((node) => (node === 'a' ? [caller] : [list])));
    expect(received.slice(-2)).toEqual([values(), { node: 'b', group: '@actors', role: 'list' }]);
  });

  test.each<[string, unknown, object, string]>([
    ['a node without the actor', { kind: 'list' }, { node: 'b' }, 'NO_SUCH_ACTOR'],
    ['a node that does not exist', { kind: 'list' }, { node: 'c' }, 'ASK_TIMEOUT'],
    ['an invalid node id', { kind: 'list' }, { node: '*' }, 'BAD_OPTION'],
    ['an invalid deadline', { kind: 'list' }, { deadline: '5' }, 'BAD_OPTION'],
    ['an actor that does not reply', { kind: 'ignore' }, {}, 'ASK_TIMEOUT'],
    ['a message without a kind', 'list', {}, 'NOT_PLAIN_DATA'],
    ['a message that is not serializable', { kind: 'add', value: new WeakSet() }, {}, 'NOT_PLAIN_DATA'],
    ['a message that exceeds a frame', { kind: 'add', value: new Uint8Array(2 ** 26) }, {}, 'TOO_LARGE'],
  ])('ask reports %s', (_, message, options, code) => {
    const cluster = startPair((node) => (node === 'a' ? [list, counter] : [counter]));
    const client = cluster.node('a').of(list);
    expect(cluster.outcome(client.ask$(message as Request, options))).toMatchObject({ code });
    expect(cluster.outcome(client.ask$({ kind: 'list' }))).toEqual(values());
  });

  test('a decorator sees the messages of the actor', () => {
    const seen: Message[] = [];
    const spy = decorate('list', (inner) => (mailbox$, context) => inner(mailbox$.pipe(tap(({ message }) => seen.push(message))), context));
    const cluster = startPair(() => [list, spy]);
    cluster.outcome(cluster.node('a').of(list).ask$({ kind: 'list' }));
    expect(seen).toEqual([{ kind: 'list' }]);
  });
});

describe('persistence', () => {
  test.each([0, 15_000])('acknowledged records and checkpoints survive a power cut %i ms later', (wait) => {
    const list = listActor();
    const cluster = startPair(() => [list]);
    const ask = (message: Request): unknown => cluster.outcome(cluster.node('a').of(list).ask$(message));
    const added: number[] = [];
    for (const kind of ['add', 'add', 'compact', 'add', 'compact', 'compact', 'add'] as const) {
      ask(kind === 'add' ? { kind, value: added.push(added.length + 1) } : { kind });
      cluster.run(wait);
      powerCycle(cluster);
      expect(ask({ kind: 'list' })).toEqual(values(...added));
    }
  });

  test('records move to a storage checkpoint, so they do not keep log segments alive', () => {
    const list = listActor();
    const storage = new MemoryStorage();
    const cluster = new VirtualCluster({ topology: colocated(['a']), parts: [memoryStorage(storage), list] }).startAll();
    cluster.node('a').of(list).send({ kind: 'add', value: 1 });
    cluster.run(11_000).stop('a');
    const stored: unknown[] = [];
    from(storage.open({ cluster: 'synod', node: 'a', newGeneration: '' })).subscribe(({ roles }) => {
      const { checkpoint = [], records = [] } = roles.get('@actors/list') ?? {};
      stored.push([...checkpoint].length, [...records].length);
    });
    expect(stored).toEqual([1, 0]);
  });
});

test('the simulator does not swap in an old disk where no acceptor could detect it', () => {
  const list = listActor();
  const cluster = colocated(['a', 'b']);
  const create: World['options']['create'] = (environment) =>
    createNode(
      { self: environment.id, cluster },
      simulated(environment),
      logStorage({ disk: environment.disk, segmentBytes: 65_536 }),
      list,
    );
  const world = new World({ seed: 1, nodes: cluster.nodes, create });
  world.boot();
  world.runFor(1000);
  expect(oldCopies.begin(world, world.random)).toBeUndefined();
});

describe('supervision', () => {
  const ENDINGS: [string, Request, string][] = [
    ['throws', { kind: 'throw' }, 'ACTOR_FAILED'],
    ['completes', { kind: 'complete' }, 'ACTOR_COMPLETED'],
    ['emits a value that is not an effect', { kind: 'emit', effect: 42 }, 'BAD_EFFECT'],
    ['persists a string', { kind: 'emit', effect: { effect: 'persist', record: 'text' } }, 'BAD_EFFECT'],
    [
      'sends to a Paxos role',
      { kind: 'emit', effect: { effect: 'send', to: { node: 'a', group: 'counter', role: 'acceptor' }, message: { kind: 'x' } } },
      'BAD_EFFECT',
    ],
  ];

  test.each(ENDINGS)('by default an actor that %s fails its node', (_, message, code) => {
    const list = listActor();
    const cluster = startPair(() => [list]);
    expect(cluster.outcome(cluster.node('a').of(list).ask$(message))).toMatchObject({ code: 'ASK_INTERRUPTED' });
    expect(cluster.failures).toMatchObject([{ code, message: expect.stringContaining('role list of group @actors') }]);
  });

  test.each(ENDINGS)('an actor that %s restarts from its records, and handles the waiting messages in order', (_, message) => {
    const list = listActor({ supervision: 'restart' });
    const cluster = startPair(() => [list]);
    const client = cluster.node('a').of(list);
    // The first record is not durable yet when the actor fails.
    for (const each of [{ kind: 'add', value: 1 }, message, { kind: 'add', value: 2 }, message] as const) client.send(each);
    expect(cluster.outcome(client.ask$({ kind: 'add', value: 3 }))).toEqual(values(1, 2, 3));
    expect(cluster.outcome(client.ask$(message))).toMatchObject({ code: 'ASK_FAILED' });
    expect(cluster.failures).toEqual([]);
  });

  test('the back-off doubles up to max, and resets after a stable run', () => {
    const list = listActor({ supervision: 'restart', backoff: { min: 100, max: 400 } });
    const cluster = startPair(() => [list]);
    const delays: number[] = [];
    cluster.node('a').events$.subscribe(({ event, delay }) => event === 'actor failed' && delays.push(delay as number));
    const fail = (): unknown => cluster.outcome(cluster.node('a').of(list).ask$({ kind: 'throw' }));
    for (let i = 0; i < 4; i++) fail();
    cluster.run(1000);
    fail();
    const bounds = [100, 200, 400, 400, 100];
    expect(bounds.map((bound, i) => (delays[i] as number) >= bound / 2 && (delays[i] as number) <= bound)).toEqual(bounds.map(() => true));
  });

  test('a restart ends the timers and subscriptions of the failed run', () => {
    const seen: string[] = [];
    let runs = 0;
    const ticking = actor<{ kind: 'throw' | 'tick' }>({
      name: 'ticking',
      supervision: 'restart',
      behavior: (mailbox$, { scheduler }) => {
        const run = ++runs;
        scheduler.schedule(() => seen.push(`scheduled ${run}`), 2000);
        const timer$ = interval(1, scheduler).pipe(
          takeWhile((tick) => tick === 0),
          map((): ActorEffect<{ kind: 'tick' }> => ({ effect: 'startTimer', name: `${run}`, delay: 2000, message: { kind: 'tick' } })),
        );
        const handled$ = mailbox$.pipe(
          mergeMap(({ message }): never[] => {
            if (message.kind === 'throw') throw new Error('requested');
            seen.push(`tick ${run}`);
            return [];
          }),
        );
        return merge(timer$, handled$).pipe(finalize(() => seen.push(`finalized ${run}`)));
      },
    });
    const cluster = startPair((node) => [node === 'a' ? ticking : listActor()]);
    cluster.node('a').of(ticking).send({ kind: 'throw' });
    cluster.run(5000);
    expect(seen).toEqual(['finalized 1', 'scheduled 2', 'tick 2']);
  });

  test('the queue of a restarting actor is bounded', () => {
    const list = listActor({ supervision: 'restart', backoff: { min: 4000 } });
    const cluster = startPair(() => [list]);
    const client = cluster.node('a').of(list);
    client.send({ kind: 'throw' });
    for (let i = 0; i < 10_000; i++) client.send({ kind: 'ignore' });
    expect(cluster.outcome(client.ask$({ kind: 'list' }))).toMatchObject({ code: 'OVERLOADED' });
  });
});

describe('the promise API and startup', () => {
  test('an actor does not affect backups or the member list, and stop rejects its pending requests', async () => {
    const list = listActor();
    const node = await startSingleNode(list, replicated({ initial: {}, commands: {} }));
    const client = node.of(list);
    expect(await client.ask({ kind: 'add', value: 1 })).toEqual(values(1));
    let bytes = 0;
    for await (const piece of node.backup()) bytes += piece.length;
    expect(bytes).toBeGreaterThan(0);
    expect(node.members.list()).toMatchObject([{ node: 'a', roles: ['proposer', 'leader', 'acceptor', 'learner'] }]);
    const pending = client.ask({ kind: 'ignore' }, { deadline: Number.POSITIVE_INFINITY }).catch((error) => error);
    await node.stop();
    expect(await pending).toMatchObject({ code: 'ASK_INTERRUPTED' });
    await expect(client.ask({ kind: 'list' })).rejects.toMatchObject({ code: 'NOT_RUNNING' });
  });

  test('an async method that rejects restarts the actor', async () => {
    const failing = actor<{ kind: 'fail' }>({
      name: 'failing',
      supervision: 'restart',
      behavior: react(() => ({ fail: () => Promise.reject(new Error('rejected')) })),
    });
    const node = await startSingleNode(failing, logger(silentLogger));
    const event = firstValueFrom(node.events$.pipe(filter(({ event }) => event === 'actor failed')));
    node.of(failing).send({ kind: 'fail' });
    expect(await event).toMatchObject({ reason: expect.stringMatching(/failed: Error$/) });
    await node.stop();
  });

  test('misplaced parts are refused', async () => {
    await expect(startSingleNode(listActor(), listActor())).rejects.toMatchObject({ code: 'OVERLAPPING_PARTS' });
    await expect(startSingleNode(group('g', multiPaxos(), ...counter.parts.slice(1), listActor()))).rejects.toMatchObject({
      code: 'BAD_PART',
    });
    const node = await startSingleNode(listActor());
    expect(() => node.of(listActor())).toThrow(expect.objectContaining({ code: 'UNKNOWN_ACTOR' }));
    await node.stop();
  });

  test.each([{ name: 'a/b' }, { behavior: undefined }, { supervision: 'resume' }, { backoff: 5 }, { backoff: { min: 2, max: 1 } }])(
    'the option %j is refused',
    (options) => {
      expect(() => listActor(options as never)).toThrow(expect.objectContaining({ code: 'BAD_OPTION' }));
    },
  );
});
