import type { TracedEvent } from '@synod/core/tracing';
import { describe, expect, test } from 'vitest';
import { Bench, bytes, textMessage } from './harness.js';

/** Collects a one-line summary of each traced event. */
const traced = (bench: Bench): string[] => {
  const lines: string[] = [];
  bench.tracer.events$.subscribe((event: TracedEvent) => {
    const {
      event: name,
      role = '-',
      message,
      position,
      below,
      awaited,
      reason,
    } = event as TracedEvent & Record<string, string | undefined>;
    const text = (message as unknown as { text: string } | undefined)?.text;
    const details = { position, below, awaited, reason };
    const shown = Object.entries(details).flatMap(([key, value]) => (value === undefined ? [] : [`${key} ${value}`]));
    lines.push([role, name, ...(text === undefined ? [] : [text]), ...shown].join(' '));
  });
  return lines;
};

describe('a trace of messages', () => {
  test('records a send when it leaves the durability gate, with the position that it waited for', () => {
    const bench = new Bench(7, 'messages');
    const lines = traced(bench);
    const one = bench.add('one', (body, effects) => {
      effects.persist(bytes(body));
      effects.send(bench.address('other', 'there'), textMessage('bound'));
    });
    const two = bench.add('two', (_, effects) => effects.send(bench.address('other', 'there'), textMessage('free')));
    bench.start();
    bench.deliver(one, 'x');
    bench.deliver(two, 'y');
    bench.run();
    expect(lines).toEqual(['one deliver x', 'one persist position 7', 'two deliver y', 'two send free']);
    bench.journal.durable();
    bench.run();
    expect(lines.slice(4)).toEqual(['- durable below 8', 'one send bound awaited 8']);
  });

  test('records only the delivery of a message to self, and both send and delivery of other local messages', () => {
    const bench = new Bench(0, 'messages');
    const lines = traced(bench);
    const two = bench.add('two', () => {});
    const one = bench.add('one', (body, effects) => {
      if (body !== 'go') return;
      effects.startTimer('timer', 5, textMessage('timer'));
      effects.send(bench.address('one'), textMessage('self'));
      effects.send(two, textMessage('near'));
    });
    bench.start();
    bench.deliver(one, 'go');
    bench.scheduler.runUntil(10);
    expect(lines).toEqual(['one deliver go', 'one send near', 'one deliver self', 'two deliver near', 'one deliver timer']);
  });

  test('includes the time, the addresses and the original message object', () => {
    const bench = new Bench(0, 'messages');
    const events: TracedEvent[] = [];
    bench.tracer.events$.subscribe((event) => events.push(event));
    const message = textMessage('hello');
    const one = bench.add('one', (_, effects) => effects.send(bench.address('other', 'there'), message));
    bench.start();
    bench.scheduler.runUntil(25);
    bench.deliver(one, 'x');
    bench.run();
    const to = { node: 'there', group: 'group', role: 'other' };
    expect(events[1]).toEqual({ at: 25, node: 'here', event: 'send', group: 'group', role: 'one', to, message });
    expect(events[1]?.message).toBe(message);
  });
});

describe('a trace of rules', () => {
  const rules = (level: 'off' | 'rules') => {
    const bench = new Bench(0, level);
    const events: TracedEvent[] = [];
    bench.tracer.events$.subscribe((event) => events.push(event));
    let built = 0;
    const one = bench.add('one', (body, effects, context) => {
      effects.persist(bytes(body));
      effects.send(bench.address('other', 'there'), textMessage(body));
      if (context.tracing) effects.trace({ event: 'received', body, number: ++built });
    });
    bench.journal.mode = 'synchronous';
    bench.start();
    bench.deliver(one, 'x');
    bench.run();
    return { events, built };
  };

  test('contains the events that roles trace, with time and address, and no messages', () => {
    const { events } = rules('rules');
    expect(events).toEqual([{ at: 0, node: 'here', group: 'group', role: 'one', event: 'received', body: 'x', number: 1 }]);
  });

  test('builds no events when it is off, and drops those that a role emits anyway', () => {
    expect(rules('off')).toEqual({ events: [], built: 0 });
    const bench = new Bench();
    const lines = traced(bench);
    const one = bench.add('one', (_, effects) => effects.trace({ event: 'unasked' }));
    bench.start();
    bench.deliver(one, 'x');
    bench.run();
    expect(lines).toEqual([]);
  });
});
