import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { silentLogger } from '@synod/core';
import {
  type ActorError,
  actorContext,
  DurableActor,
  type DurableActorsOptions,
  durableActors,
  FinalError,
  history,
} from '@synod/durable-actors';
import { testActors } from '@synod/durable-actors/testing';
import { describe, expect, test } from 'vitest';
import { deferred } from '../deferred.js';

const MINUTE_MS = 60_000;
const NO_WAIT = { waitForTurns: false };

const start = async (options: Omit<DurableActorsOptions, 'actors'> = {}) => {
  const [events, warnings, gate] = [[] as string[], [] as string[], deferred()];
  type Task = Agent & { readonly signal: AbortSignal; readonly turnId: string };
  let body = (_: Task): unknown => undefined;
  class Agent extends DurableActor {
    state = { text: '', end: undefined as unknown };
    readonly errors = history<unknown>(this, 'errors');
    readonly ctx = actorContext(this);

    begin(timeout: number) {
      this.ctx.startTask('work', { timeout, onResult: 'finish', onError: 'fail', maxAttempts: 3 }).work();
    }
    async work() {
      events.push(`start ${this.ctx.attempt}`);
      return body(this as unknown as Task);
    }
    async block(_padding = '') {
      await gate.promise;
    }
    note(text: string) {
      events.push(text);
    }
    async noteAsync(text: string, _padding = '') {
      events.push(text);
    }
    grow() {
      this.state.text = 'x'.repeat(200_000);
    }
    append() {
      this.state.text += 'x'.repeat(70_000);
    }
    async appendAsync() {
      events.push('effect');
      this.append();
    }
    flush() {
      this.state.text = '';
    }
    refuse() {
      throw Object.assign(new FinalError('no budget', { code: 'BUDGET' }), { response: { left: 3 } });
    }
    imitate() {
      throw Object.assign(new Error('from a service'), { code: 'TOO_LARGE' });
    }
    async charge() {
      return this.turnId;
    }
    stamp() {
      return this.turnId;
    }
    finish(result: unknown) {
      this.state.end = result;
    }
    fail(error: ActorError) {
      this.state.end = error;
      this.errors.append(error);
      this.errors.append({ ...error });
    }
    readErrors() {
      return this.errors.read();
    }
  }
  const logger = { ...silentLogger, warn: (line: string) => void warnings.push(line) };
  const bed = await testActors(durableActors({ actors: { Agent }, ...options }), { logger });
  const agent = bed.actors.Agent('a');
  const begin = (task: typeof body, timeout = 60 * MINUTE_MS) => {
    body = task;
    return agent.begin(timeout);
  };
  return { ...bed, agent, begin, events, warnings, gate, end: async () => (await bed.actors.Agent.state('a'))?.end };
};

describe('the call of a task', () => {
  test.each([
    ['refuse', 1, 'BUDGET'],
    ['grow', 1, 'TOO_LARGE'],
    ['imitate', 3, 'TOO_LARGE'],
  ] as const)('to %s ends the task after %i attempts', async (method, attempts, code) => {
    const { begin, advance, events, end } = await start();
    await begin(({ ctx }) => ctx.call[method]());
    await advance(MINUTE_MS);
    expect([events.length, await end()]).toMatchObject([attempts, { code }]);
  });

  test('waits for another turn to shrink a full state', async () => {
    const { agent, begin, advance, events, end } = await start();
    await agent.append();
    await begin(({ ctx }) => ctx.call.append().then(() => 'done'));
    await advance(50_000, { waitForTurns: true });
    await agent.flush();
    await advance(MINUTE_MS);
    expect([events, await end()]).toEqual([['start 1'], 'done']);
  });

  test.each([
    ['append', ['start 1']],
    ['appendAsync', ['start 1', 'effect']],
  ] as const)('to %s fails before its task times out if the state stays full, and repeats no outside effect', async (method, expected) => {
    const { agent, begin, advance, events, end } = await start();
    await agent.append();
    await begin(({ ctx }) => ctx.call[method](), 5000);
    await advance(MINUTE_MS);
    expect([events, await end()]).toMatchObject([expected, { code: 'TOO_LARGE' }]);
  });

  test('waits for a full state only once if the task shrinks the state itself', async () => {
    const { begin, advance, events, end } = await start();
    await begin(async ({ ctx }) => {
      for (let i = 0; i < 10; i++) await ctx.call.append().catch(() => ctx.call.flush());
      return 'done';
    });
    await advance(MINUTE_MS);
    expect([events, await end()]).toEqual([['start 1'], 'done']);
  });

  test('passes an error to onError that can be stored', async () => {
    const { begin, advance, agent, end } = await start();
    await begin(({ ctx }) => ctx.call.refuse());
    await advance();
    const stored = { name: 'RefusedError', code: 'BUDGET', message: 'no budget', response: { left: 3 } };
    expect([await end(), ...(await agent.readErrors())]).toStrictEqual([stored, stored, stored]);
  });

  test.each(['note', 'noteAsync'] as const)('to %s waits behind a turn of any length, and keeps its place', async (method) => {
    const { actors, begin, advance, events, gate, end } = await start({ turnTimeout: 30 * MINUTE_MS });
    const patient = actors.Agent('a', { deadline: 30 * MINUTE_MS });
    const mayCall = deferred();
    await begin(({ ctx }) => mayCall.promise.then(() => ctx.call[method]('task')).then(() => 'done'));
    const blocking = patient.block();
    await advance(100, NO_WAIT);
    mayCall.resolve();
    await advance(100, NO_WAIT);
    const later = patient.note('later');
    await advance(3 * MINUTE_MS + 500, NO_WAIT);
    gate.resolve();
    await Promise.all([blocking, later, advance()]);
    expect([events, await end()]).toEqual([['start 1', 'task', 'later'], 'done']);
  });

  test('to an async method waits for maxConcurrency', async () => {
    const { actors, begin, advance, events, gate, end } = await start({ turnTimeout: 30 * MINUTE_MS, maxConcurrency: 1 });
    const blocking = actors.Agent('other', { deadline: 30 * MINUTE_MS }).block();
    await begin(({ ctx }) => ctx.call.noteAsync('task').then(() => 'done'));
    await advance(3 * MINUTE_MS + 500, NO_WAIT);
    gate.resolve();
    await Promise.all([blocking, advance()]);
    expect([events, await end()]).toEqual([['start 1', 'task'], 'done']);
  });

  test('to an async method waits while too many calls wait for its actor', async () => {
    const { agent, begin, advance, events, gate, end } = await start();
    const [mayCall, padding] = [deferred(), 'x'.repeat(130_000)];
    await begin(({ ctx }) => mayCall.promise.then(() => ctx.call.noteAsync('task', padding)).then(() => 'done'));
    const flood = Promise.allSettled(Array.from({ length: 140 }, () => agent.block(padding)));
    mayCall.resolve();
    await advance(500, NO_WAIT);
    gate.resolve();
    expect((await flood).at(-1)).toMatchObject({ reason: { code: 'OVERLOADED' } });
    await advance(500, NO_WAIT);
    expect([events, await end()]).toEqual([['start 1', 'task'], 'done']);
  });

  test('fails its task if its method is async and reads turnId', async () => {
    const { agent, begin, advance, warnings } = await start();
    await agent.charge();
    await begin(({ ctx, turnId }) => ctx.call.stamp().then(() => ctx.call.noteAsync(turnId)));
    await advance();
    expect(warnings).toEqual([]);
    await begin(({ ctx }) => ctx.call.charge());
    await advance();
    expect(warnings).toEqual([expect.stringMatching(/not retried.*Agent.charge .* read turnId/)]);
  });

  test('through the client is refused with advice that a task can follow', async () => {
    const { agent, begin, advance, end } = await start();
    await begin(() => agent.note('outside'));
    await advance();
    expect(await end()).toMatchObject({ code: 'CALL_IN_TURN', message: expect.stringContaining('ctx.call') });
  });
});

describe('the successor of a task', () => {
  test.each([
    ['was replaced', MINUTE_MS, ['start 1', 'cleaned up', 'start 1']],
    ['has timed out', 50, ['start 1', 'cleaned up', 'start 2']],
  ])('that %s starts after its cleanup', async (_, timeout, expected) => {
    const { begin, advance, events } = await start({ minBackoff: 1 });
    const task = async ({ signal }: { signal: AbortSignal }): Promise<void> => {
      if (events.length > 1) return;
      await once(signal, 'abort');
      await sleep(20);
      events.push('cleaned up');
    };
    await begin(task, timeout);
    await advance(100, NO_WAIT);
    if (timeout > 100) await begin(task);
    await advance();
    expect(events).toEqual(expected);
  });

  test('that ignores its signal starts nevertheless', async () => {
    const { begin, advance, gate, end } = await start({ leaseTimeout: 1000 });
    await begin(() => gate.promise);
    await advance(100, NO_WAIT);
    await begin(() => 'second');
    await advance();
    expect(await end()).toBe('second');
  });
});
