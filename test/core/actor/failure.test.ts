import { StorageError } from '@synod/core';
import { type Actor, type Message, type Role, react } from '@synod/core/consensus';
import { filter, map, retry, switchMap, tap } from 'rxjs';
import { describe, expect, test } from 'vitest';
import { ActorSystem } from '../../../packages/core/src/actor/actor-system.js';
import { Tracer } from '../../../packages/core/src/actor/tracer.js';
import { Bench, bytes, handling, type TextMessage, textMessage } from './harness.js';

describe('fail-stop', () => {
  test('a throw in a handler stops the node before another message is handled', () => {
    const bench = new Bench();
    const one = bench.add('one', (body, effects) => {
      effects.send(bench.address('other', 'there'), textMessage(`about to ${body}`));
      if (body === 'fail') throw new Error('no more');
    });
    const two = bench.add('two', () => {});
    bench.start();
    bench.deliver(one, 'go', 'fail', 'never');
    bench.deliver(two, 'never');
    bench.run();
    expect(bench.failures.map(({ message }) => message)).toEqual(['role one of group group failed: no more']);
    expect(bench.log).toEqual(['one < go', 'one < fail']);
    bench.deliver(two, 'later');
    bench.scheduler.runUntil(1000);
    expect(bench.log).toHaveLength(2);
  });

  test('the error names a message kind that the role has no method for', () => {
    const bench = new Bench();
    const one = bench.addActor(
      'one',
      react<Message>(() => ({}) as Role<Message>),
    );
    bench.start();
    bench.deliver(one, 'go');
    bench.run();
    expect(bench.failures.map(({ message }) => message)).toEqual([
      'role one of group group failed: the role one has no method say to handle that message',
    ]);
  });

  test('effects that a handler emits after its node has failed are discarded', () => {
    const bench = new Bench();
    const one = bench.add('one', (_, effects) => {
      effects.checkpoint([], textMessage('done'));
      effects.checkpoint([], textMessage('done'));
      effects.persist(bytes('x'));
      effects.send(bench.address('other', 'there'), textMessage('x'));
      effects.startTimer('t', 1, textMessage('t'));
    });
    bench.start();
    bench.deliver(one, 'go');
    bench.scheduler.runUntil(100);
    expect(bench.failures).toHaveLength(1);
    expect(bench.log).toEqual(['one < go', 'checkpoint one']);
  });

  test.each<[string, (actor: Actor) => Actor]>([
    [
      'on the way in',
      (actor) => (mailbox$, context) =>
        actor(
          mailbox$.pipe(
            tap(({ message }) => {
              if ('text' in message && message.text === 'bad') throw new Error('operator');
            }),
          ),
          context,
        ),
    ],
    [
      'on the way out',
      (actor) => (mailbox$, context) =>
        actor(mailbox$, context).pipe(
          map((effect) => {
            if (effect.effect === 'send' && 'text' in effect.message && effect.message.text === 're bad') throw new Error('operator');
            return effect;
          }),
        ),
    ],
  ])('a throw in an operator %s stops the node', (_, decorate) => {
    const bench = new Bench();
    const handled: string[] = [];
    const one = bench.addActor(
      'one',
      decorate(
        handling((body, effects) => {
          handled.push(body);
          effects.send(bench.address('other', 'there'), textMessage(`re ${body}`));
        }),
      ),
    );
    bench.start();
    bench.deliver(one, 'good', 'bad', 'never');
    bench.run();
    expect(bench.failures.map(({ message }) => message)).toEqual(['role one of group group failed: operator']);
    expect(handled).not.toContain('never');
    expect(bench.log).toEqual([]);
  });

  test('a throw while an actor starts stops the node', () => {
    const bench = new Bench();
    bench.add(
      'one',
      () => {},
      () => {
        throw new Error('cannot start');
      },
    );
    bench.start();
    expect(bench.failures.map(({ message }) => message)).toEqual(['role one of group group failed: cannot start']);
  });

  test('a throw while an actor is created stops the node', () => {
    const bench = new Bench();
    bench.addActor(
      'one',
      react(() => {
        throw new Error('cannot recover');
      }),
    );
    bench.start();
    expect(bench.failures.map(({ message }) => message)).toEqual(['role one of group group failed: cannot recover']);
  });

  test.each<[string, (actor: Actor) => Actor]>([
    ['late', (actor) => (mailbox$, context) => mailbox$.pipe(switchMap(() => actor(mailbox$, context)))],
    ['again', (actor) => (mailbox$, context) => actor(mailbox$, context).pipe(retry(1))],
  ])('an actor that is subscribed to %s stops the node, because its recovered records are gone', (_, decorate) => {
    const bench = new Bench();
    const actor = react<TextMessage>((context) => {
      const records = [...context.recovered.records];
      return {
        say() {
          throw new Error(`begin again without ${records.length} records`);
        },
      };
    }) as Actor;
    const one = bench.addActor('one', decorate(actor));
    bench.start();
    bench.deliver(one, 'go');
    bench.run();
    expect(bench.failures).toMatchObject([{ name: 'ConfigurationError', code: 'LATE_ACTOR' }]);
  });

  test('a failed append stops the node, and the sends that waited for it are never released', () => {
    const bench = new Bench();
    const one = bench.add('one', (body, effects) => {
      effects.persist(bytes(body));
      effects.send(bench.address('other', 'there'), textMessage(body));
    });
    bench.start();
    bench.deliver(one, 'a');
    bench.run();
    bench.deliver(one, 'b');
    bench.run();
    bench.journal.breakDown(new Error('EIO'));
    bench.scheduler.runUntil(100);
    expect(bench.failures).toHaveLength(1);
    expect(bench.failures[0]).toBeInstanceOf(StorageError);
    expect(bench.failures[0]).toMatchObject({ code: 'STORAGE_FAILED', message: expect.stringContaining('EIO') });
    expect(bench.log).toEqual(['one < a', 'append one:a', 'one < b']);
  });

  test('a throw in the journal or in the outbox stops the node', () => {
    for (const broken of ['append', 'flush'] as const) {
      const bench = new Bench();
      const failures: string[] = [];
      const fail = (): never => {
        throw new Error(broken);
      };
      const system = new ActorSystem(
        {
          ...({ node: 'here', generation: 'g', position: 0, random: { uint32: () => 0 } } as const),
          tracer: new Tracer('here', 'off', () => 0),
          logger: { debug() {}, info() {}, warn() {}, error() {} },
          addresses: bench.addresses,
          scheduler: bench.scheduler,
          wallClock: () => 0,
          journal: broken === 'append' ? { append: fail, checkpoint: fail } : bench.journal,
          outbox: { push: () => {}, flush: broken === 'flush' ? fail : () => {} },
        },
        ({ message }) => failures.push(message),
      );
      const one = bench.address('one');
      const handled: string[] = [];
      system.add(
        one,
        handling((body, effects) => {
          handled.push(body);
          effects.send(bench.address('other', 'there'), textMessage('x'));
          effects.persist(bytes('r'));
        }),
      );
      system.start();
      system.deliver({ from: one, to: one, message: textMessage('a') });
      expect(() => bench.run()).not.toThrow();
      expect(failures).toEqual([expect.stringContaining(broken)]);
      system.deliver({ from: one, to: one, message: textMessage('b') });
      bench.run();
      expect(handled).toEqual(['a']);
    }
  });

  test('a checkpoint that throws once an append ends, outside any turn, stops the node as well', () => {
    const bench = new Bench();
    const one = bench.add('one', (_, effects) => {
      effects.persist(bytes('x'));
      effects.checkpoint([], textMessage('done'));
    });
    bench.start();
    bench.deliver(one, 'go');
    bench.run();
    bench.journal.checkpoint = () => {
      throw new Error('no room');
    };
    bench.journal.durable();
    expect(bench.failures).toMatchObject([{ code: 'STORAGE_FAILED', message: expect.stringContaining('no room') }]);
  });

  test('only the first failure is reported', () => {
    const bench = new Bench();
    const one = bench.add('one', (body, effects) => {
      effects.persist(bytes(body));
      if (body === 'fail') throw new Error('first');
    });
    bench.start();
    bench.deliver(one, 'a');
    bench.run();
    bench.deliver(one, 'fail');
    bench.run();
    bench.journal.breakDown(new Error('second'));
    bench.scheduler.runUntil(100);
    expect(bench.failures.map(({ message }) => message)).toEqual(['role one of group group failed: first']);
  });

  test('a halted node accepts no messages, and ignores an append that completes later', () => {
    const bench = new Bench();
    const one = bench.add('one', (body, effects) => {
      effects.persist(bytes(body));
      effects.send(bench.address('other', 'there'), textMessage(body));
    });
    bench.start();
    bench.deliver(one, 'a');
    bench.run();
    bench.system.halt();
    bench.journal.durable();
    bench.scheduler.runUntil(100);
    expect(bench.log).toEqual(['one < a', 'append one:a', 'durable']);
    expect(bench.system.deliver({ from: one, to: one, message: textMessage('b') })).toBe(false);
    expect(bench.failures).toEqual([]);
  });
});

describe('an actor', () => {
  test('is an RxJS operator, so other operators can wrap it', () => {
    const bench = new Bench();
    const inner = handling((body, effects) => effects.send(bench.address('other', 'there'), textMessage(body)));
    const one = bench.addActor('one', (mailbox$, context) =>
      inner(mailbox$.pipe(filter(({ message }) => (message as { text?: string }).text !== 'noise')), context),
    );
    bench.start();
    bench.deliver(one, 'signal', 'noise', 'signal');
    bench.run();
    expect(bench.log).toEqual(['frame signal signal']);
  });
});
