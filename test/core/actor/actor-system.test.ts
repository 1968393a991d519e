import type { ActorContext, Effects } from '@synod/core/consensus';
import { delay } from 'rxjs';
import { describe, expect, test } from 'vitest';
import { AddressBook } from '../../../packages/core/src/actor/address.js';
import { Bench, bytes, handling, textMessage } from './harness.js';

describe('a turn', () => {
  test('delivers messages breadth first, by appending each send to the queue', () => {
    const bench = new Bench();
    const leaf = bench.add('leaf', () => {});
    const root = bench.add('root', (body, effects) => {
      for (const half of ['left', 'right']) effects.send(leaf, textMessage(`${body}.${half}`));
    });
    bench.start();
    bench.deliver(root, '1', '2');
    bench.run();
    expect(bench.log).toEqual(['root < 1', 'root < 2', 'leaf < 1.left', 'leaf < 1.right', 'leaf < 2.left', 'leaf < 2.right']);
  });

  test('never re-enters a handler: a message to itself is handled after the handler has returned', () => {
    const bench = new Bench();
    const depth: number[] = [];
    let inside = 0;
    const self = bench.add('self', (body, effects) => {
      depth.push(++inside);
      if (body.length < 5) effects.send(self, textMessage(`${body}+`));
      bench.log.push('returned');
      inside--;
    });
    bench.start();
    bench.deliver(self, 'a');
    bench.run();
    expect(depth).toEqual([1, 1, 1, 1, 1]);
    expect(bench.log.filter((line) => line === 'returned')).toHaveLength(5);
    expect(bench.log.slice(0, 4)).toEqual(['self < a', 'returned', 'self < a+', 'returned']);
  });

  test('carries a conversation of 100,000 messages without growing the stack', () => {
    const bench = new Bench();
    let exchanged = 0;
    const answer = (to: string) => (_: string, effects: Effects) => {
      if (++exchanged < 100_000) effects.send(bench.address(to), textMessage('x'));
    };
    const ping = bench.add('ping', answer('pong'));
    bench.add('pong', answer('ping'));
    bench.start();
    bench.log.length = 0;
    bench.deliver(ping, 'go');
    bench.scheduler.runUntil(100);
    expect(exchanged).toBe(100_000);
  });

  test('does not run before the start, and then first delivers the messages that actors sent while starting', () => {
    const bench = new Bench();
    const one = bench.add('one', () => {});
    bench.add(
      'two',
      () => {},
      (effects) => effects.send(one, textMessage('hello')),
    );
    bench.deliver(one, 'from outside');
    bench.run();
    expect(bench.log).toEqual([]);
    bench.start();
    expect(bench.log).toEqual(['one < hello', 'one < from outside']);
  });

  test('is scheduled for effects that an actor emits asynchronously', () => {
    const bench = new Bench();
    const late = bench.addActor('late', (mailbox$, context) =>
      handling((body, effects) => {
        effects.persist(bytes(body));
        effects.send(bench.address('listener', 'there'), textMessage(body));
      })(mailbox$, context).pipe(delay(5, bench.scheduler)),
    );
    bench.start();
    bench.deliver(late, 'x');
    bench.scheduler.runUntil(4);
    expect(bench.log).toEqual([]);
    bench.scheduler.runUntil(5);
    expect(bench.log).toEqual(['append late:x']);
    bench.journal.durable();
    bench.run();
    expect(bench.log).toEqual(['append late:x', 'durable', 'frame x']);
  });

  test('is never run inline by a delivery', () => {
    const bench = new Bench();
    const one = bench.add('one', () => {});
    bench.start();
    bench.deliver(one, 'x');
    expect(bench.log).toEqual([]);
    expect(bench.system.queuedCount).toBe(1);
    bench.run();
    expect(bench.log).toEqual(['one < x']);
    expect(bench.system.queuedCount).toBe(0);
  });

  test('sends all remote messages together at its end', () => {
    const bench = new Bench();
    const one = bench.add('one', (body, effects) => effects.send(bench.address('other', 'there'), textMessage(`re ${body}`)));
    bench.start();
    bench.deliver(one, 'a', 'b', 'c');
    bench.run();
    expect(bench.log).toEqual(['one < a', 'one < b', 'one < c', 'frame re a re b re c']);
  });

  test('ends after a bounded number of messages, so that a flood does not block the event loop', () => {
    const bench = new Bench();
    const one = bench.add('one', (body, effects) => effects.send(bench.address('other', 'there'), textMessage(body)));
    bench.start();
    for (let i = 0; i < 20_000; i++) bench.deliver(one, 'x');
    bench.run();
    const handled = () => bench.log.filter((line) => line.startsWith('one')).length;
    expect(handled()).toBe(8192);
    expect(bench.log.filter((line) => line.startsWith('frame'))).toHaveLength(1);
    bench.scheduler.runUntil(10);
    expect(handled()).toBe(20_000);
  });
});

describe('a slow handler', () => {
  /** Runs a handler once per duration, each time after another actor has sent and persisted. Returns the log of the last turn. */
  const lastTurnOf = (durations: readonly number[]): readonly string[] => {
    const bench = new Bench();
    const sender = bench.add('sender', (body, effects) => {
      effects.send(bench.address('other', 'there'), textMessage(body));
      effects.persist(bytes(body));
    });
    const worker = bench.add('worker', (body) => {
      bench.spent += Number(body);
    });
    bench.journal.mode = 'synchronous';
    bench.start();
    for (const ms of [...durations, 0]) {
      bench.log.length = 0;
      bench.deliver(sender, 'x');
      bench.deliver(worker, String(ms));
      bench.run();
    }
    return bench.log;
  };

  test.each([[[4, 4]], [[4, 0, 4]], [[4, 4, 0]]])('runs after the frames and the append of its turn, after runs of %j ms', (durations) => {
    expect(lastTurnOf(durations)).toEqual(['sender < x', 'frame x', 'append sender:x', 'worker < 0']);
  });

  test.each([[[]], [[4]], [[4, 0, 0, 4]], [[4, 4, 4, 4, 0, 0]]])('is not predicted after runs of %j ms', (durations) => {
    expect(lastTurnOf(durations)).toEqual(['sender < x', 'worker < 0', 'frame x', 'append sender:x']);
  });
});

describe('the queue of a node', () => {
  test('is bounded: a delivery beyond the bound is refused', () => {
    const bench = new Bench();
    const one = bench.add('one', () => {});
    const envelope = { from: one, to: bench.address('nobody'), message: textMessage('x') };
    let taken = 0;
    while (taken < 1_000_000 && bench.system.deliver(envelope)) taken++;
    expect(taken).toBe(262_144);
    bench.start();
    expect(bench.system.deliver(envelope)).toBe(true);
  });

  test('accepts a timer message even when it is full, because a lost timer would never be restarted', () => {
    const bench = new Bench();
    const received: string[] = [];
    const one = bench.add('one', (body, effects) => {
      received.push(body);
      if (body === 'arm') effects.startTimer('t', 10, textMessage('fired'));
    });
    bench.start();
    // The timer fires while a flood that came at the same moment waits.
    bench.scheduler.schedule(() => {
      const flood = { from: one, to: bench.address('nobody'), message: textMessage('flood') };
      while (bench.system.deliver(flood));
    }, 10);
    bench.deliver(one, 'arm');
    bench.scheduler.runUntil(200);
    expect(received).toEqual(['arm', 'fired']);
  });

  test('yields to the event loop after the message that exceeds 10 ms of a turn', () => {
    const bench = new Bench();
    const slow = bench.add('slow', () => {
      bench.spent += 4;
    });
    bench.start();
    bench.deliver(slow, '1', '2', '3', '4', '5');
    bench.run();
    expect(bench.log).toEqual(['slow < 1', 'slow < 2', 'slow < 3']);
    bench.scheduler.runUntil(bench.scheduler.now() + 1);
    expect(bench.log.slice(3)).toEqual(['slow < 4', 'slow < 5']);
  });

  test('lets an urgent actor go first when many messages wait', () => {
    const bench = new Bench();
    const received: string[] = [];
    const one = bench.add('one', (body) => received.push(body));
    const urgent = bench.address('urgent');
    const actor = handling((body) => received.push(body));
    bench.system.add(urgent, actor, undefined, 'urgent');
    bench.start();
    bench.deliver(one, 'before');
    bench.deliver(urgent, 'in its turn');
    for (let i = 0; i < 300; i++) bench.deliver(one, 'flood');
    bench.deliver(urgent, 'first');
    bench.run();
    expect(received.slice(0, 4)).toEqual(['first', 'before', 'in its turn', 'flood']);
  });

  test('reports its delay if one turn does not drain it', () => {
    const bench = new Bench();
    const slow = bench.add('slow', () => {
      bench.spent += 4;
    });
    bench.start();
    bench.deliver(slow, '1', '2', '3', '4', '5');
    bench.run();
    expect(bench.system.delay).toBe(12);
    bench.scheduler.runUntil(bench.scheduler.now() + 1);
    expect(bench.system.delay).toBe(0);
  });

  test('reports a message for an address without an actor as a dead letter', () => {
    const bench = new Bench();
    const one = bench.add('one', (_, effects) => effects.send(bench.address('nobody'), textMessage('hello?')));
    bench.start();
    bench.deliver(one, 'x');
    bench.run();
    expect(bench.dead.map(({ from, to }) => [from, to])).toEqual([[one, { node: 'here', group: 'group', role: 'nobody' }]]);
  });
});

describe('an actor', () => {
  test('can read its recovered records only while it starts, so that they can be freed', () => {
    const bench = new Bench();
    const found: number[] = [];
    const countRecords = (context: ActorContext): number => found.push([...context.recovered.records].length);
    const actor = handling(
      (_said, _effects, context) => countRecords(context),
      (_effects, context) => countRecords(context),
    );
    bench.system.add(bench.address('one'), actor, { records: [bytes('a'), bytes('b')] });
    bench.start();
    bench.deliver(bench.address('one'), 'x');
    bench.run();
    expect(found).toEqual([2]);
    expect(bench.failures).toMatchObject([{ code: 'LATE_ACTOR' }]);
  });
});

describe('an address', () => {
  test('is interned and frozen', () => {
    const book = new AddressBook(['a']);
    expect(book.of('a', 'g', 'r')).toBe(book.of('a', 'g', 'r'));
    expect(book.of('a', 'g', 'r')).not.toBe(book.of('b', 'g', 'r'));
    expect(Object.isFrozen(book.of('a', 'g', 'r'))).toBe(true);
  });

  test('of a member stays interned, while those of many clients are evicted', () => {
    const book = new AddressBook(['a']);
    const kept = book.of('a', 'g', 'r');
    const client = book.of('stranger', 'g', 'r');
    for (let i = 0; i < 20_000; i++) book.of(`client-${i}`, 'g', 'r');
    expect(book.of('a', 'g', 'r')).toBe(kept);
    expect(book.of('stranger', 'g', 'r')).not.toBe(client);
    expect(book.of('stranger', 'g', 'r')).toEqual(client);
  });
});
