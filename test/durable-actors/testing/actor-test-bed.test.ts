import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { actorContext, DurableActor, durableActors } from '@synod/durable-actors';
import { testActors } from '@synod/durable-actors/testing';
import { expect, test } from 'vitest';

const DAY_MS = 86_400_000;

test.each([{}, { waitForTurns: false }])('with %o, days pass beside a running task, while turns do real I/O', async (options) => {
  class Tenant extends DurableActor {
    state = { reports: [] as number[], endedAt: 0 };
    readonly ctx = actorContext(this);

    start() {
      this.ctx.startTask('listen', { timeout: 7 * DAY_MS, maxAttempts: 1, onError: 'end' }).listen();
      this.after(DAY_MS, 'report').report();
    }
    async listen() {
      await once(this.signal, 'abort');
    }
    async report() {
      await sleep(5);
      if (this.state.reports.push(this.ctx.now) < 3) this.after(DAY_MS, 'report').report();
    }
    end() {
      this.state.endedAt = this.ctx.now;
    }
  }
  const { actors, advance, now } = await testActors(durableActors({ actors: { Tenant } }));
  const day = (count: number, start = now()): number => start + count * DAY_MS;
  const expected = { reports: [day(1), day(2), day(3)], endedAt: day(7) };
  await actors.Tenant('t').start();
  await advance(8 * DAY_MS, options);
  expect(await actors.Tenant.state('t')).toEqual(expected);
});

class Agent extends DurableActor {
  state = { attempt: 0 };
  readonly ctx = actorContext(this);

  start(hangs: number, ioMs: number) {
    this.ctx.startTask('work', { onResult: 'finish', maxAttempts: hangs + 1 }).work(hangs, ioMs);
  }
  async work(hangs: number, ioMs: number) {
    await (this.ctx.attempt <= hangs ? once(this.signal, 'abort') : sleep(ioMs));
    return this.ctx.attempt;
  }
  finish(attempt: number) {
    this.state.attempt = attempt;
  }
}

test('advance waits for the real I/O of a task, also if its method has hung before', async () => {
  const { actors, advance } = await testActors(durableActors({ actors: { Agent } }));
  await actors.Agent('a').start(1, 5);
  await advance(DAY_MS, { waitForTurns: false });
  await actors.Agent('b').start(0, 200);
  await advance();
  expect([await actors.Agent.state('a'), await actors.Agent.state('b')]).toEqual([{ attempt: 2 }, { attempt: 1 }]);
});

test('deploy ends beside tasks that never end or wait for maxConcurrency', async () => {
  const part = durableActors({ actors: { Agent }, maxConcurrency: 1 });
  const bed = await testActors(part);
  for (const key of ['a', 'b']) await bed.actors.Agent(key).start(5, 0);
  const { actors } = await bed.deploy(part);
  expect(await actors.stats()).toMatchObject({ messages: 2, deadLetters: 0 });
});

test('ctx.now is the virtual time, also under a claim that is kept', async () => {
  class Clock extends DurableActor {
    readonly ctx = actorContext(this);
    async read() {
      return this.ctx.now;
    }
  }
  const { actors, advance, now } = await testActors(durableActors({ actors: { Clock } }));
  for (const ms of [7, 7, 7, 150, DAY_MS]) {
    await advance(ms);
    expect(await actors.Clock('c').read()).toBe(now());
  }
});

test('real I/O that outlasts a short turnTimeout times out', async () => {
  class Order extends DurableActor {
    async pay() {
      await sleep(400, undefined, { signal: this.signal });
    }
  }
  const { actors, advance } = await testActors(durableActors({ actors: { Order }, turnTimeout: 20 }));
  const paying = actors
    .Order('o')
    .pay()
    .catch(({ code }) => code);
  await advance(1000, { waitForTurns: false });
  expect(await paying).toBe('TURN_TIMEOUT');
});

test('the attempts of a task that ignores its signal do not each take a part of the lease in real time', async () => {
  class Report extends DurableActor {
    readonly ctx = actorContext(this);
    start() {
      this.ctx.startTask('render', { timeout: 10 }).render();
    }
    async render() {
      await new Promise(() => {});
    }
  }
  const { actors, advance } = await testActors(durableActors({ actors: { Report }, leaseTimeout: 600_000 }));
  await actors.Report('r').start();
  await advance(DAY_MS, { waitForTurns: false });
  expect(await actors.deadLetters.list()).toMatchObject([{ attempts: 12, error: { code: 'TURN_TIMEOUT' } }]);
});
