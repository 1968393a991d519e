import {
  ActorError,
  colocated,
  createNode,
  decorate,
  group,
  logger,
  MemoryNetwork,
  memoryStorage,
  memoryTransport,
  multiPaxos,
  type NodeActorContext,
  type Part,
  RefusedError,
  silentLogger,
  startNode,
  state,
  stateMachine,
} from '@synod/core';
import { exactlyOnce, listWorkload, RecordingMachine, simulate, simulated, World } from '@synod/core/simulation';
import { logStorage } from '@synod/storage-file/log';
import {
  bufferTime,
  catchError,
  debounceTime,
  delay,
  EMPTY,
  finalize,
  firstValueFrom,
  ignoreElements,
  interval,
  merge,
  NEVER,
  type Observable,
  of,
  take,
  tap,
  throwError,
  timer,
  toArray,
} from 'rxjs';
import { describe, expect, test } from 'vitest';
import { simulatedThreads } from '../../../packages/core/src/simulation/simulated-threads.js';
import { startSingleNode } from '../../support/virtual-cluster.js';

/** An actor as a decorator returns it. */
type Actor = ReturnType<Parameters<typeof decorate>[1]>;

const counter = (...parts: Part[]) =>
  group(
    'counter',
    multiPaxos(),
    state({ initial: { total: 0 }, apply: (value, by: number) => (value.total += by), read: () => 0 }),
    ...parts,
  );

const startInRealTime = (...parts: Part[]) =>
  startNode(
    { self: 'a', cluster: colocated(['a']) },
    memoryTransport(new MemoryNetwork()),
    memoryStorage(),
    logger(silentLogger),
    ...parts,
  );

/** Runs a stream beside the acceptor, as a part of the acceptor's own stream. */
const beside = (create: (context: NodeActorContext) => Observable<unknown>): Part =>
  decorate('acceptor', (actor) => (mailbox$, context) => merge(actor(mailbox$, context), create(context).pipe(ignoreElements())));

const bootedWorld = (...parts: Part[]): World => {
  const create: World['options']['create'] = (environment) =>
    createNode({ self: 'a', cluster: colocated(['a']) }, simulated(environment), memoryStorage(), ...parts);
  const world = new World({ seed: 1, nodes: ['a'], create });
  world.boot();
  return world;
};

describe('an actor that ends fails its node with an error that names it', () => {
  const cause = new Error('broken');
  const scheduledThrow: Actor = (_, { scheduler }) => {
    scheduler.schedule(() => {
      throw cause;
    });
    return NEVER;
  };
  const synchronousThrow: Actor = () => {
    throw cause;
  };

  const failureOf = async (actor: Actor): Promise<unknown> =>
    startSingleNode(counter(decorate('learner', () => actor))).then(
      (node) => firstValueFrom(node.failure$),
      (error) => error,
    );

  test.each<[string, Actor, string, Error | undefined]>([
    ['completes at once', () => EMPTY, 'ACTOR_COMPLETED', undefined],
    ['completes later', (_, { scheduler }) => timer(5, scheduler).pipe(ignoreElements()), 'ACTOR_COMPLETED', undefined],
    ['swallows its error', () => throwError(() => cause).pipe(catchError(() => EMPTY)), 'ACTOR_COMPLETED', undefined],
    ['emits an error', () => throwError(() => cause), 'ACTOR_FAILED', cause],
    ['throws instead of returning a stream', synchronousThrow, 'ACTOR_FAILED', cause],
    ['throws in scheduled work', scheduledThrow, 'ACTOR_FAILED', cause],
  ])('if it %s', async (_, actor, code, expectedCause) => {
    const error = (await failureOf(actor)) as ActorError;
    expect(error).toBeInstanceOf(ActorError);
    expect(error).toMatchObject({ code, group: 'counter', role: 'learner' });
    expect(error.message).toContain('role learner of group counter');
    expect(error.cause).toBe(expectedCause);
  });

  test('a SynodError keeps its class and code', async () => {
    const error = await failureOf(() => throwError(() => new RefusedError('UNAVAILABLE', 'no leader')));
    expect(error).toBeInstanceOf(RefusedError);
    expect(error).toMatchObject({ code: 'UNAVAILABLE', message: 'no leader (role learner of group counter)' });
  });
});

describe('stopping a node', () => {
  test('unsubscribes from every actor, even if one teardown throws', async () => {
    const finalized: string[] = [];
    const node = await startSingleNode(
      counter(),
      decorate('*', (actor) => (mailbox$, context) => {
        const teardown = (): void => {
          finalized.push(context.self.role);
          throw new Error('teardown');
        };
        return actor(mailbox$, context).pipe(finalize(teardown));
      }),
    );
    await node.stop();
    expect(finalized.sort()).toEqual(['acceptor', 'leader', 'learner', 'proposer']);
  });

  test.each([0, 1])('leaves no scheduled work and no subscription to a mailbox, with %i threads', (threads) => {
    const seen = { ticks: 0, finalized: 0 };
    const part = counter(
      decorate('acceptor', (actor) => (mailbox$, context) => {
        // Neither subscription is a part of the returned stream.
        interval(10, context.scheduler).subscribe(() => seen.ticks++);
        mailbox$.pipe(finalize(() => seen.finalized++)).subscribe();
        return actor(mailbox$, context);
      }),
    );
    const world = bootedWorld(part, ...(threads === 0 ? [] : [simulatedThreads(threads, part)]));
    world.runFor(105);
    let stopped = false;
    world
      .host('a')
      .node?.stop$()
      .subscribe({ complete: () => (stopped = true) });
    world.runFor(1);
    expect({ ...seen, stopped }).toEqual({ ticks: 10, finalized: 1, stopped: true });
    world.runFor(1000);
    expect(seen.ticks).toBe(10);
  });
});

describe('context.scheduler', () => {
  test('runs time-based operators in virtual time', () => {
    const seen: string[] = [];
    const world = bootedWorld(
      counter(),
      beside(({ scheduler }) => {
        const begin = scheduler.now();
        const note = (name: string) => tap((value: unknown) => seen.push(`${Math.round(scheduler.now() - begin)} ${name} ${value}`));
        const ticks$ = interval(10, scheduler).pipe(take(3));
        return merge(
          of('x').pipe(delay(5, scheduler), note('delay')),
          merge(ticks$, NEVER).pipe(debounceTime(15, scheduler), note('debounce')),
          ticks$.pipe(bufferTime(25, scheduler), note('buffer')),
        );
      }),
    );
    world.runFor(100);
    expect(seen).toEqual(['5 delay x', '25 buffer 0,1', '30 buffer 2', '45 debounce 2']);
  });

  test('reuses an action that reschedules itself, and cancels it on unsubscription, in real time', async () => {
    let context: NodeActorContext | undefined;
    const node = await startInRealTime(
      counter(),
      beside((own) => {
        context = own;
        return NEVER;
      }),
    );
    const { scheduler } = context as NodeActorContext;
    const actions = new Set<unknown>();
    let runs = 0;
    const subscription = scheduler.schedule(function () {
      actions.add(this).add(this.schedule(undefined, runs % 2));
      if (++runs === 10) subscription.unsubscribe();
    });
    await expect.poll(() => runs).toBe(10);
    expect(await firstValueFrom(interval(1, scheduler).pipe(take(3), toArray()))).toEqual([0, 1, 2]);
    expect([runs, [...actions]]).toEqual([10, [subscription]]);
    await node.stop();
  });
});

describe('the simulator', () => {
  const verdictWith = (part: Part) =>
    simulate({
      seed: 1,
      duration: 500,
      topology: colocated(['a', 'b', 'c']),
      group: ({ recorder }) =>
        group(
          'list',
          multiPaxos(),
          stateMachine(() => new RecordingMachine(recorder)),
          part,
        ),
      storage: ({ disk }) => logStorage({ disk, segmentBytes: 65_536 }),
      workload: listWorkload(),
      invariants: [exactlyOnce],
    }).verdict;

  test('passes a cluster whose acceptors are delayed on context.scheduler', () => {
    const farAway = decorate('acceptor', (actor) => (mailbox$, context) => actor(mailbox$.pipe(delay(20, context.scheduler)), context));
    expect(verdictWith(farAway)).toEqual({ verdict: 'passed' });
  });

  test.each<[string, Part]>([
    ['for each message', decorate('acceptor', (actor) => (mailbox$, context) => actor(mailbox$.pipe(delay(20)), context))],
    ['at its start', beside(() => interval(1000))],
    ['in scheduled work', beside(({ scheduler }) => timer(50, scheduler).pipe(tap(() => setTimeout(() => expect.unreachable(), 1))))],
  ])('names an actor that starts a platform timer %s, and restores the global functions', (_, part) => {
    const before = [setTimeout, setInterval, setImmediate];
    expect(verdictWith(part)).toEqual({
      verdict: 'undecided',
      why: expect.stringMatching(/role acceptor of group list .* platform timer/),
    });
    expect([setTimeout, setInterval, setImmediate]).toEqual(before);
  });
});
