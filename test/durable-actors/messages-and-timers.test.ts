import { OverloadedError } from '@synod/core';
import { DurableActor, type DurableActorsOptions, durableActors } from '@synod/durable-actors';
import { testActors } from '@synod/durable-actors/testing';
import { describe, expect, test } from 'vitest';
import { deferred } from './deferred.js';

const DAY_MS = 86_400_000;

const start = async (options: Omit<DurableActorsOptions, 'actors'> = {}) => {
  /** The notes that `note` rejects. */
  const failing = new Set<string>();
  const runs: { text: string; turnId: string }[] = [];
  const gate = deferred();
  class Notes extends DurableActor {
    state = { notes: [] as string[] };

    note(text: string) {
      runs.push({ text, turnId: this.turnId });
      if (failing.has(text)) throw Object.assign(new Error(`cannot note ${text}`), { code: 'NOT_NOW' });
      this.state.notes.push(text);
    }
    post(to: string, ...texts: string[]) {
      this.state.notes.push('posted');
      for (const text of texts) this.send(Notes, to).note(text);
    }
    remind(ms: number, text: string, name?: string) {
      this.after(ms, name).note(text);
    }
    cancel(name: string) {
      this.cancelTimer(name);
    }
    async cancelSlowly(name: string) {
      await gate.promise;
      this.cancelTimer(name);
    }
    remindAndCancel() {
      this.after(5).cancel('second');
      this.after(6, 'second').note('second');
    }
    every(ms: number) {
      this.state.notes.push('tick');
      this.after(ms, 'tick').every(ms);
    }
    remindAll(ms: number, ...texts: string[]) {
      for (const text of texts) this.after(ms).note(text);
    }
    order() {
      this.send(Notes, this.key).fetch();
      this.after(1).fetch();
    }
    async fetch(): Promise<unknown> {
      this.state.notes.push('fetched');
      return new URL('https://example.com');
    }
    async wait() {
      await gate.promise;
    }
  }
  const bed = await testActors(durableActors({ actors: { Notes }, ...options }));
  const notesOf = async (key: string) => (await bed.actors.Notes.state(key))?.notes;
  return { ...bed, Notes: bed.actors.Notes, failing, runs, gate, notesOf };
};

describe('messages', () => {
  test('arrive once, in order', async () => {
    const { Notes, advance, notesOf } = await start();
    const texts = Array.from({ length: 250 }, (_, i) => `${i}`);
    await Promise.all([Notes('a').post('b', ...texts.slice(0, 200)), Notes('a').post('b', ...texts.slice(200))]);
    await advance();
    expect(await notesOf('b')).toEqual(texts);
  });

  test('that fail are retried with backoff under one turnId, and hold back only their own sender', async () => {
    const { Notes, advance, notesOf, failing, runs } = await start();
    failing.add('a1');
    await Notes('a').post('x', 'a1', 'a2');
    await Notes('b').post('x', 'b1');
    await advance(1000 + 2000);
    expect(await notesOf('x')).toEqual(['b1']);
    expect(runs.map(({ text }) => text)).toEqual(['a1', 'b1', 'a1', 'a1']);
    failing.clear();
    await advance(4000);
    expect(await notesOf('x')).toEqual(['b1', 'a1', 'a2']);
    expect(new Set(runs.map(({ turnId }) => turnId)).size).toBe(3);
  });

  test('become dead letters in the end, which release later messages and can be retried or discarded', async () => {
    const { actors, Notes, advance, notesOf, failing, runs, now } = await start({ maxAttempts: 2 });
    failing.add('1').add('2');
    const postedAt = now();
    await Notes('a').post('x', '1', '2', '3');
    await advance(2000);
    expect(await notesOf('x')).toEqual(['3']);
    const letters = await actors.deadLetters.list();
    const [first, second] = letters.toSorted((a, b) => +a.failedAt - +b.failedAt);
    expect(first).toEqual({
      id: runs[0]?.turnId,
      from: { actor: 'Notes', key: 'a' },
      to: { actor: 'Notes', key: 'x' },
      method: 'note',
      args: ['1'],
      attempts: 2,
      error: { code: 'NOT_NOW', message: 'cannot note 1' },
      failedAt: expect.toSatisfy((at: Date) => +at >= postedAt + 750 && +at <= postedAt + 1000),
    });
    expect(await actors.deadLetters.list({ after: letters[0]?.id })).toEqual([letters[1]]);

    failing.clear();
    const { retry, discard } = actors.deadLetters;
    expect([await retry(first!.id), await retry(first!.id), await discard(second!.id)]).toEqual([true, false, true]);
    await advance();
    expect(await notesOf('x')).toEqual(['3', '1']);
    expect(await actors.stats()).toMatchObject({ messages: 0, deadLetters: 0 });
  });

  test('to a full inbox fail the turn of the sender', async () => {
    const { Notes, advance, notesOf, gate } = await start({ maxInboxMessages: 2 });
    const waiting = Notes('x').wait();
    await Notes('a').post('x', '1');
    const [refused, next] = await Promise.allSettled([Notes('a').post('x', '2', '3'), Notes('a').post('x', '4')]);
    expect([refused, next]).toMatchObject([{ reason: { code: 'INBOX_FULL' } }, { status: 'fulfilled' }]);
    gate.resolve();
    await waiting;
    await advance();
    expect([await notesOf('a'), await notesOf('x')]).toEqual([
      ['posted', 'posted'],
      ['1', '4'],
    ]);
  });

  test('and timers may have a result that cannot be stored, because no caller receives it', async () => {
    const { Notes, advance, notesOf } = await start();
    await Notes('a').order();
    await advance(1);
    await expect(Notes('a').fetch()).rejects.toMatchObject({ code: 'NOT_PLAIN_DATA' });
    expect(await notesOf('a')).toEqual(['fetched', 'fetched']);
  });

  test('of one turn are limited in size', async () => {
    const { Notes } = await start();
    await expect(Notes('a').post('x', ...Array.from({ length: 10_000 }, () => ''))).rejects.toMatchObject({ code: 'TOO_LARGE' });
  });
});

describe('a timer', () => {
  test('fires once, and never early', async () => {
    const { Notes, advance, notesOf } = await start();
    await Notes('a').remind(30 * DAY_MS, 'due');
    await advance(30 * DAY_MS - 1);
    expect(await notesOf('a')).toEqual([]);
    await advance(1);
    expect(await notesOf('a')).toEqual(['due']);
    await advance(365 * DAY_MS);
    expect(await notesOf('a')).toEqual(['due']);
  });

  test('is replaced or cancelled by its name', async () => {
    const { Notes, advance, notesOf } = await start();
    const a = Notes('a');
    await Promise.all([
      a.remind(10, 'old', 'n'),
      a.remind(20, 'new', 'n'),
      a.remind(10, 'cancelled', 'm'),
      a.cancel('m'),
      a.cancel('none'),
    ]);
    await advance(1000);
    expect(await notesOf('a')).toEqual(['new']);
  });

  test('fires after those that are due at the same time and were set before it', async () => {
    const { Notes, advance, notesOf } = await start();
    const texts = [...'abcdefghijkl'];
    await Notes('a').remindAll(50, ...texts.slice(0, 6));
    await advance(20);
    await Notes('a').remindAll(30, ...texts.slice(6));
    await advance(30);
    expect(await notesOf('a')).toEqual(texts);
  });

  test.each(['cancelled', 'replaced', 'deleted'] as const)('that is %s takes no effect from the dead letters', async (how) => {
    const { actors, Notes, advance, runs, failing } = await start({ maxAttempts: 1 });
    const ends = {
      cancelled: (key: string) => Notes(key).cancel('n'),
      replaced: (key: string) => Notes(key).remind(DAY_MS, 'new', 'n'),
      deleted: (key: string) => Notes.delete(key),
    };
    for (const key of ['before', 'after', 'kept']) await Notes(key).remind(10, key, 'n');
    failing.add('before').add('after').add('kept');
    await advance(10);
    failing.clear();
    const letters = await actors.deadLetters.list();
    const retry = (key: string) => actors.deadLetters.retry(letters.find(({ to }) => to.key === key)?.id as string);
    await ends[how]('before');
    // The retried timer waits in the inbox behind the turn that ends it.
    const [, ...retried] = await Promise.all([ends[how]('after'), retry('before'), retry('after'), retry('kept')]);
    await advance(1000);
    expect([retried[0], retried[2], (await Notes.state('after'))?.notes ?? []]).toEqual([false, true, []]);
    expect([runs.filter(({ text }) => text === 'before').length, await Notes.state('kept')]).toEqual([1, { notes: ['kept'] }]);
  });

  test('can set itself again', async () => {
    const { Notes, advance, notesOf } = await start();
    await Notes('a').every(DAY_MS);
    await advance(7 * DAY_MS);
    expect(await notesOf('a')).toHaveLength(8);
  });

  test('that is already due never runs after a turn that cancels it', async () => {
    const { actors, Notes, advance, runs, gate } = await start();
    await Notes('a').remind(10, 'expired', 'expiry');
    await Notes('a').remindAndCancel();
    const cancelling = Notes('a').cancelSlowly('expiry');
    await advance(100, { waitForTurns: false });
    expect(await actors.stats()).toMatchObject({ messages: 3, timers: 0 });
    gate.resolve();
    await cancelling;
    await advance(1000);
    expect(runs).toEqual([]);
    expect(await actors.stats()).toMatchObject({ messages: 0 });
  });

  test.each([Number.NaN, Number.POSITIVE_INFINITY, '5'])('with the delay %j fails its turn', async (ms) => {
    await expect((await start()).Notes('a').remind(ms as number, '')).rejects.toMatchObject({ code: 'BAD_OPTION' });
  });
});

test('deleting an actor removes its state and timers, and keeps its inbox', async () => {
  const { Notes, advance, notesOf, failing } = await start();
  await Notes('x').note('old');
  await Notes('x').remind(500, 'timer');
  failing.add('message');
  await Notes('a').post('x', 'message');
  await advance();
  await Notes.delete('x');
  expect(await notesOf('x')).toBeUndefined();
  failing.clear();
  await advance(1000);
  expect(await notesOf('x')).toEqual(['message']);
});

test('a full store refuses growth, and accepts deletions', async () => {
  const { Notes } = await start({ maxStoredBytes: 1000 });
  await Notes('a').note('x'.repeat(700));
  await expect(Notes('b').note('y')).rejects.toMatchObject({ code: 'STORE_FULL' });
  await expect(Notes('a').remind(1, '')).rejects.toMatchObject({ code: 'STORE_FULL' });
  await Notes.delete('a');
  await Notes('b').note('y');
});

test('the calls that wait for one actor are bounded, and leave room for other actors', async () => {
  const { Notes, gate } = await start();
  const waiting = Notes('slow').wait();
  const calls = Array.from({ length: 200 }, () => Notes('slow').cancel('x'.repeat(100_000)));
  const outcomes = Promise.allSettled(calls);
  await expect(calls.at(-1)).rejects.toMatchObject({ code: 'OVERLOADED' });
  await expect(calls.at(-1)).rejects.toBeInstanceOf(OverloadedError);
  await Notes('other').note('fine');
  gate.resolve();
  await Promise.all([waiting, outcomes]);
});
