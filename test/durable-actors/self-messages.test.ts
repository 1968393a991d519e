import { silentLogger } from '@synod/core';
import { actorContext, DurableActor, durableActors, FinalError } from '@synod/durable-actors';
import { testActors } from '@synod/durable-actors/testing';
import { describe, expect, test } from 'vitest';

const HOUR_MS = 3_600_000;

const start = async () => {
  const [runs, warnings, failing]: [string[], string[], Set<string>] = [[], [], new Set()];
  const run = (name: string): string => {
    if (name === 'refused') throw new FinalError(name);
    if (failing.has(name)) throw new Error(`${name} is down`);
    runs.push(name);
    return name;
  };
  class Order extends DurableActor {
    state = { steps: 0 };
    readonly ctx = actorContext(this);

    request(...names: string[]) {
      for (const name of names) this.ctx.send({ onResult: 'finish', onError: 'finish', context: name }).work(name);
    }
    post(...names: string[]) {
      for (const name of names) this.ctx.send().work(name);
    }
    both(request: string, ...messages: string[]) {
      this.request(request);
      this.post(...messages);
    }
    postTo(key: string, name: string) {
      this.send(Order, key).work(name);
    }
    postAndLeave(name: string) {
      this.post(name);
      this.deleteSelf();
    }
    async work(name: string) {
      this.state.steps++;
      if (name === 'download') this.post('row 1', 'row 2');
      return run(name);
    }
    finish(_outcome: unknown, name: string) {
      run(`callback of ${name}`);
    }
  }
  const logger = { ...silentLogger, warn: (line: string) => void warnings.push(line) };
  const bed = await testActors(durableActors({ actors: { Order } }), { logger });
  return { ...bed, ...bed.actors, order: bed.actors.Order('o'), runs, warnings, failing };
};

describe('the callback of a self-message', () => {
  test.each(['charge', 'refused'])('runs before the later self-messages, even if they fail (%s)', async (request) => {
    const { order, advance, runs, failing } = await start();
    failing.add('mail');
    await order.both(request, 'label', 'mail');
    await advance();
    expect(runs.filter((name) => name !== request)).toEqual([`callback of ${request}`, 'label']);
  });

  test.each(['nothing', 'row 2'])('follows the self-messages of its turn, and precedes later callbacks, if %s fails', async (name) => {
    const { order, advance, runs, failing } = await start();
    failing.add(name);
    await order.request('download', 'charge', 'refused');
    await advance(5000);
    failing.clear();
    await advance(HOUR_MS);
    expect(runs.splice(0)).toEqual([
      'download',
      'charge',
      'row 1',
      'row 2',
      'callback of download',
      'callback of charge',
      'callback of refused',
    ]);
    await order.both('charge', 'mail');
    await advance();
    expect(runs).toEqual(['charge', 'callback of charge', 'mail']);
  });

  test('runs once a message of its turn is a dead letter', async () => {
    const { order, advance, runs, failing } = await start();
    failing.add('row 2');
    await order.request('download');
    await advance(HOUR_MS);
    expect(runs).toEqual(['download', 'row 1', 'callback of download']);
  });

  test('holds back only the later callbacks while it fails', async () => {
    const { order, advance, runs, failing } = await start();
    failing.add('callback of first');
    await order.request('first', 'second');
    await order.post('mail');
    await advance(500);
    expect(runs.splice(0)).toEqual(['first', 'second', 'mail']);
    failing.clear();
    await advance(HOUR_MS);
    expect(runs).toEqual(['callback of first', 'callback of second']);
  });
});

describe('delete', () => {
  test('ends the self-messages and their dead letters with a warning, and delivers the messages of other actors', async () => {
    const { Order, order, advance, runs, warnings, failing, stats } = await start();
    failing.add('mail').add('notice');
    await order.post('refused', 'mail');
    await order.request('charge');
    await Order('other').postTo('o', 'notice');
    await advance(5000);
    expect(await stats()).toMatchObject({ messages: 3, deadLetters: 1 });
    await Order.delete('o');
    expect(warnings.filter((line) => line.includes('dropped'))).toEqual([expect.stringContaining('"Order/#65c74c15" has dropped 3 ')]);
    failing.clear();
    await advance(HOUR_MS);
    expect([runs, await stats()]).toMatchObject([['notice'], { messages: 0, deadLetters: 0 }]);
  });

  test('also ends those that deleteSelf has left, which are otherwise delivered', async () => {
    const { Order, advance, runs, failing } = await start();
    failing.add('refund a').add('refund b');
    for (const key of ['a', 'b']) await Order(key).postAndLeave(`refund ${key}`);
    await advance(5000);
    await Order.delete('a');
    failing.clear();
    await advance(HOUR_MS);
    expect([runs, await Order.keys()]).toEqual([['refund b'], ['b']]);
  });
});
