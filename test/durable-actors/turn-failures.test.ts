import { RefusedError } from '@synod/core';
import { DurableActor } from '@synod/durable-actors';
import { describe, expect, test } from 'vitest';
import { describeFailure, toMethodError } from '../../packages/durable-actors/src/encoding/outcome.js';
import { runTurn } from './run-turn.js';

describe('a failure', () => {
  class Unregistered extends DurableActor {}
  class Base extends DurableActor {
    readonly alias: Record<string, unknown> = { items: [] };
    state = this.alias;
    readonly sendTo = (key: string) => this.send(this.constructor as typeof Base, key);
    readonly sendToUnregistered = () => this.send(Unregistered, 'k');
    readonly wait = (ms: number) => this.after(ms);
    receive(_value: unknown) {}
  }
  const resultOf = (body: (actor: Base) => unknown) =>
    runTurn(
      class extends Base {
        async run() {
          return body(this);
        }
      },
    );

  test.each<[string, (actor: Base) => unknown]>([
    ['TOO_LARGE', (actor) => void (actor.state.items = 'x'.repeat(2000))],
    ['TOO_LARGE', (actor) => actor.sendTo('k').receive('x'.repeat(2000))],
    ['TOO_LARGE', (actor) => Array.from({ length: 100 }, () => actor.sendTo('k').receive(1))],
    ['NOT_PLAIN_DATA', (actor) => void (actor.state.items = new Unregistered())],
    ['NOT_PLAIN_DATA', (actor) => void (actor.state = [] as never)],
    ['NOT_PLAIN_DATA', (actor) => actor.sendTo('k').receive(Symbol())],
    ['LOST_WRITE', (actor) => void (actor.alias.items = 1)],
    ['BAD_KEY', (actor) => actor.sendTo(7 as never)],
    ['BAD_ACTOR', (actor) => actor.sendToUnregistered()],
    ['BAD_OPTION', (actor) => actor.wait(Number.NaN)],
  ])('is final if Synod detects it: %s (%#)', async (code, body) => {
    expect(await resultOf(body)).toMatchObject({ isFinal: true, error: { code } });
  });

  test.each([new RefusedError('TOO_LARGE', 'from another group'), new TypeError('fetch failed'), undefined])(
    'is not final if the application throws %s',
    async (thrown) => {
      const result = await resultOf(() => Promise.reject(thrown));
      expect([result.error?.cause, result.isFinal]).toEqual([thrown, undefined]);
    },
  );
});

test('stateOf abandons the turn if newer code has migrated the state, even if the method catches the error', async () => {
  let signal: AbortSignal | undefined;
  class Reader extends DurableActor {
    async run() {
      signal = this.signal;
      return this.stateOf(Reader, 'other').catch(() => 'fallback');
    }
  }
  const result = await runTurn(Reader, undefined, '1:{}');
  expect(result).toMatchObject({ needsNewerCode: true, error: { code: 'NEWER_VERSION' } });
  expect([result.isFinal, signal?.reason]).toEqual([undefined, result.error]);
});

describe('the description of a failure', () => {
  const describeThrown = (thrown: unknown): string => describeFailure(toMethodError(thrown));

  test('has the stack of the error and of each cause', () => {
    const refused = new Error('connect ECONNREFUSED');
    const all = new AggregateError([refused], 'no address');
    const thrown = new TypeError('fetch failed', { cause: all });
    expect(describeThrown(thrown)).toBe([thrown.stack, all.stack, refused.stack].join('\nCaused by: '));
  });

  test('is the message if there is no stack', () => {
    expect(describeThrown('text')).toBe('text');
    expect(describeThrown({ message: 'outer', cause: { status: 503 } })).toBe('outer\nCaused by: { status: 503 }');
    expect(describeFailure(new RefusedError('TURN_TIMEOUT', 'too slow'))).toBe('too slow');
  });

  test('ends for causes that are cyclic, endless or unreadable', () => {
    const cyclic: Record<string, unknown> = { message: 'cyclic' };
    cyclic.cause = cyclic;
    const withCause = (get: () => unknown): object => Object.defineProperty({ message: 'outer' }, 'cause', { get });
    const endless = (): object => withCause(endless);
    const { proxy, revoke } = Proxy.revocable({}, {});
    revoke();
    expect(describeThrown(cyclic)).toBe('cyclic');
    expect(describeThrown(endless())).toMatch(/further errors$/);
    expect(describeThrown(withCause(() => proxy))).toBe('outer\nCaused by: a value that cannot be printed');
  });
});
