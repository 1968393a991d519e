import { describe, expect, test } from 'vitest';
import { Bench, textMessage } from './harness.js';

const clock = () => {
  const bench = new Bench();
  const received: string[] = [];
  const one = bench.add('one', (body, effects, context) => {
    received.push(`${context.now()} ${body}`);
    const [verb, name, delay] = body.split(' ') as [string, string, string];
    if (verb === 'start') effects.startTimer(name, Number(delay), textMessage(`${name} fired`));
    if (verb === 'stop') effects.stopTimer(name);
  });
  bench.start();
  const deliver = (...texts: string[]): void => {
    bench.deliver(one, ...texts);
    bench.run();
  };
  return { bench, deliver, fired: () => received.filter((line) => line.endsWith('fired')) };
};

describe('a timer', () => {
  test('delivers its message to its own actor once, after the delay', () => {
    const { bench, deliver, fired } = clock();
    deliver('start x 10');
    bench.scheduler.runUntil(9);
    expect(fired()).toEqual([]);
    bench.scheduler.runUntil(1000);
    expect(fired()).toEqual(['10 x fired']);
  });

  test('replaces the one of the same name', () => {
    const { bench, deliver, fired } = clock();
    deliver('start x 10', 'start y 15');
    bench.scheduler.runUntil(5);
    deliver('start x 10');
    bench.scheduler.runUntil(1000);
    expect(fired()).toEqual(['15 y fired', '15 x fired']);
  });

  test('does not fire once stopped, and stopping an unknown timer has no effect', () => {
    const { bench, deliver, fired } = clock();
    deliver('start x 10', 'start y 10', 'stop x', 'stop z');
    bench.scheduler.runUntil(1000);
    expect(fired()).toEqual(['10 y fired']);
  });

  test('may be started again once it has fired', () => {
    const { bench, deliver, fired } = clock();
    deliver('start x 10');
    bench.scheduler.runUntil(20);
    deliver('start x 10');
    bench.scheduler.runUntil(1000);
    expect(fired()).toEqual(['10 x fired', '30 x fired']);
  });

  test('is independent of a timer with the same name in another actor', () => {
    const bench = new Bench();
    const roles = ['one', 'two'].map((role) =>
      bench.add(role, (body, effects) => {
        if (body === 'go') effects.startTimer('same', 5, textMessage('fired'));
        if (body === 'stop') effects.stopTimer('same');
      }),
    );
    bench.start();
    for (const role of roles) bench.deliver(role, 'go');
    bench.run();
    bench.deliver(roles[0] as (typeof roles)[number], 'stop');
    bench.scheduler.runUntil(10);
    expect(bench.log.filter((line) => line.endsWith('fired'))).toEqual(['two < fired']);
  });

  test('does not fire once the node was halted', () => {
    const { bench, deliver, fired } = clock();
    deliver('start x 10');
    bench.system.halt();
    bench.scheduler.runUntil(1000);
    expect(fired()).toEqual([]);
  });
});
