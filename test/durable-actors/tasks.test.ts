import { once } from 'node:events';
import { type ActorError, actorContext, DurableActor, type DurableActorsOptions, durableActors, history } from '@synod/durable-actors';
import { testActors } from '@synod/durable-actors/testing';
import { describe, expect, test } from 'vitest';
import { deferred } from './deferred.js';

const HOUR_MS = 3_600_000;
const NO_WAIT = { waitForTurns: false };

/** The protected members that a task uses. */
type Exposed = Agent & { readonly signal: AbortSignal; readonly turnId: string };
type Body = (agent: Exposed) => unknown;

let body: Body = () => {};
let failsToFinish = false;

class Agent extends DurableActor {
  state = { goal: '', log: [] as unknown[] };
  readonly events = history<string>(this, 'events');
  readonly ctx = actorContext(this);

  begin(goal: string, name = 'work', timeout = 60_000) {
    this.state.goal = goal;
    this.events.append(goal);
    this.ctx.startTask(name, { timeout, onResult: 'finish', onError: 'fail', maxAttempts: 3 }).work();
  }
  beginAndThrow() {
    this.begin('never');
    throw new Error('no');
  }
  stop() {
    this.ctx.cancelTask('work');
  }
  async work() {
    return body(this as unknown as Exposed);
  }
  note(value: unknown) {
    return this.state.log.push(value);
  }
  finish(result: unknown) {
    if (failsToFinish) throw new Error('not now');
    this.state.log.push({ result });
  }
  fail({ code }: ActorError) {
    this.state.log.push({ code });
  }
}

const start = async (taskBody: Body, options: Omit<DurableActorsOptions, 'actors'> = {}) => {
  [body, failsToFinish] = [taskBody, false];
  const bed = await testActors(durableActors({ actors: { Agent }, ...options }));
  return { ...bed, ...bed.actors, agent: bed.actors.Agent('a'), log: async () => (await bed.actors.Agent.state('a'))?.log };
};

describe('a task', () => {
  test('starts after its turn has committed, runs beside later turns, and reports through calls', async () => {
    const gate = deferred();
    const { agent, advance, log } = await start(async ({ ctx, state, events }) => {
      const position = await ctx.call.note('first');
      await gate.promise;
      return [position, state, events.read()];
    });
    await expect(agent.beginAndThrow()).rejects.toThrow('no');
    await agent.begin('goal');
    await advance(100, NO_WAIT);
    await agent.note('beside');
    gate.resolve();
    await advance();
    expect(await log()).toEqual(['first', 'beside', { result: [1, { goal: 'goal', log: [] }, ['goal']] }]);
  });

  test('that fails starts again with the same turnId and the next attempt', async () => {
    const turnIds = new Set<string>();
    const { agent, advance, log } = await start(async ({ ctx, turnId }) => {
      turnIds.add(turnId);
      await ctx.call.note(ctx.attempt);
      throw Object.assign(new Error('down'), { code: 'DOWN' });
    });
    await agent.begin('goal');
    await advance(HOUR_MS);
    expect([await log(), turnIds.size]).toEqual([[1, 2, 3, { code: 'DOWN' }], 1]);
  });

  test('ends only after the calls that it has not awaited', async () => {
    const { agent, advance, log } = await start(({ ctx }) => [1, 2, 3].map((chunk) => ctx.call.note(chunk)).length);
    await agent.begin('goal');
    await advance();
    expect(await log()).toEqual([1, 2, 3, { result: 3 }]);
  });

  test.each([
    ['fails if it ignores', (call: Promise<unknown>) => void call, { code: 'NOT_PLAIN_DATA' }],
    ['succeeds if it handles', (call: Promise<unknown>) => void call.catch(() => {}), { result: 'done' }],
  ])('%s the error of a call that it has not awaited', async (_, use, end) => {
    const { agent, advance, log } = await start(({ ctx }) => use(ctx.call.note(() => {})) ?? 'done');
    await agent.begin('goal');
    await advance(HOUR_MS);
    expect(await log()).toEqual([end]);
  });

  test('ends only after the calls that the handlers of its calls make', async () => {
    const { agent, advance, log } = await start(({ ctx }) => void ctx.call.note('first').then(() => ctx.call.note('second')));
    await agent.begin('goal');
    await advance();
    expect(await log()).toEqual(['first', 'second', {}]);
  });

  test('that is not async times out while its call waits for room', async () => {
    class Writer extends DurableActor {
      state = { text: '' };
      readonly ctx = actorContext(this);
      begin() {
        this.ctx.startTask('write', { timeout: 2000, maxAttempts: 1, onError: 'fail' }).write();
      }
      write() {
        void this.ctx.call.set('x'.repeat(9000));
      }
      set(text: string) {
        this.state.text = text;
      }
      fail({ code }: ActorError) {
        this.state.text = code;
      }
    }
    const { actors, advance } = await testActors(durableActors({ actors: { Writer }, maxStoredBytes: 5000 }));
    await actors.Writer('a').begin();
    await advance(10_000, NO_WAIT);
    expect(await actors.Writer.state('a')).toEqual({ text: 'TURN_TIMEOUT' });
  });

  test('waits at a full store, without using up an attempt', async () => {
    const text = 'x'.repeat(6000);
    const {
      Agent: agents,
      agent,
      advance,
      log,
    } = await start(({ ctx }) => ctx.call.note(text).then(() => ctx.attempt), { maxStoredBytes: 12_000 });
    await agents('large').note(text);
    await agent.begin('goal');
    await advance(10_000, NO_WAIT);
    await agents.delete('large');
    await advance(10_000, NO_WAIT);
    expect(await log()).toEqual([text, { result: 1 }]);
  });

  test('does not repeat an async method whose commit finds the store full', async () => {
    let runs = 0;
    const { agent, advance, log } = await start(
      async ({ ctx, state }) => (++runs === 1 ? ctx.call.work().catch(({ code }) => code) : state.log.push('x'.repeat(9000))),
      { maxStoredBytes: 5000 },
    );
    await agent.begin('goal');
    await advance(5000, NO_WAIT);
    expect([runs, await log()]).toEqual([2, [{ result: 'STORE_FULL' }]]);
  });

  test('has its own timeout', async () => {
    const { agent, advance, log } = await start(({ signal }) => once(signal, 'abort'), { turnTimeout: 100 });
    await agent.begin('goal', 'work', 2000);
    await advance(5900, NO_WAIT);
    expect(await log()).toEqual([]);
    await advance(3200, NO_WAIT);
    expect(await log()).toEqual([{ code: 'TURN_TIMEOUT' }]);
  });

  test('runs beside a task of another name, and leaves the concurrency of its class to its calls', async () => {
    const gate = deferred();
    let runs = 0;
    const { agent, advance, log } = await start(({ ctx }) => (++runs <= 2 ? gate.promise.then(() => ctx.call.work()) : 'called'), {
      maxConcurrency: 2,
    });
    await Promise.all([agent.begin('x', 'one'), agent.begin('y', 'other')]);
    await advance(100, NO_WAIT);
    expect(runs).toBe(2);
    gate.resolve();
    await advance();
    expect(await log()).toEqual([{ result: 'called' }, { result: 'called' }]);
  });

  test.each<[string, Body]>([
    ['changes its state', ({ state }) => state.log.push('direct')],
    ['appends', ({ events }) => events.append('direct')],
    ['sends', ({ ctx }) => ctx.send().note('direct')],
    ['cancels', ({ ctx }) => ctx.cancelTask('other')],
  ])('that %s fails at once', async (_, change) => {
    const { agent, advance, log } = await start(change);
    await agent.begin('goal');
    await advance();
    expect(await log()).toEqual([{ code: 'READ_ONLY_TASK' }]);
  });
});

describe.each(['cancelled', 'replaced', 'deleted'] as const)('a task that is %s', (how) => {
  const end = ({ Agent: agents, agent }: Awaited<ReturnType<typeof start>>) =>
    how === 'cancelled' ? agent.stop() : how === 'replaced' ? agent.begin('second') : agents.delete('a');
  const expected = { cancelled: [], replaced: [{ result: 'second' }], deleted: undefined }[how];

  test('is aborted, and neither its calls nor its result change the actor', async () => {
    const errors: unknown[] = [];
    let call = (): Promise<unknown> => Promise.resolve();
    const started = await start(async ({ ctx, signal, state }) => {
      if (state.goal === 'second') return 'second';
      call = () => ctx.call.note('late').catch((error) => errors.push(error));
      await once(signal, 'abort');
      return call();
    });
    await started.agent.begin('first');
    await started.advance(100, NO_WAIT);
    // This call is made before the task learns of its end.
    await Promise.all([end(started), call()]);
    await started.advance(HOUR_MS);
    expect([await started.log(), errors]).toMatchObject([expected, [{ code: 'TASK_ENDED' }, { code: 'TASK_ENDED' }]]);
  });

  test.each([2, 12])('loses the callback that it has queued, with at most %i attempts', async (maxAttempts) => {
    const started = await start(({ state }) => state.goal, { maxAttempts });
    failsToFinish = true;
    await started.agent.begin('first');
    await started.advance(1000);
    expect(await started.stats()).toMatchObject(maxAttempts === 2 ? { deadLetters: 1 } : { messages: 1 });
    failsToFinish = false;
    await end(started);
    await started.advance(HOUR_MS);
    expect([await started.log(), await started.stats()]).toMatchObject([expected, { messages: 0, deadLetters: 0 }]);
  });
});

test('ctx.call is refused in a turn', async () => {
  const { agent } = await start(({ ctx }) => ctx.call.note('deadlock'));
  await expect(agent.work()).rejects.toMatchObject({ code: 'CALL_IN_TURN' });
});

test('a class keeps its own members, whatever they are called', async () => {
  class Old extends DurableActor {
    ctx = 'mine';
    now() {
      return [this.ctx, this.call(), this.history()];
    }
    call() {
      return 1;
    }
    history() {
      return 2;
    }
  }
  expect(await (await testActors(durableActors({ actors: { Old } }))).actors.Old('o').now()).toEqual(['mine', 1, 2]);
});
