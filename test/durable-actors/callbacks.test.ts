import { type ActorError, actorContext, DurableActor, type DurableActorsOptions, durableActors, FinalError } from '@synod/durable-actors';
import { testActors } from '@synod/durable-actors/testing';
import { describe, expect, test } from 'vitest';
import { deferred } from './deferred.js';

const HOUR_MS = 3_600_000;

const start = async (options: Omit<DurableActorsOptions, 'actors'> = {}) => {
  const attempts: number[] = [];
  const gate = deferred();
  const faults = { callbacks: 0 };
  class Show extends DurableActor {
    state = { reserved: 0 };
    readonly ctx = actorContext(this);

    async reserve(seat: string) {
      attempts.push(this.ctx.attempt);
      if (seat === 'slow') await gate.promise;
      if (seat === 'taken')
        throw Object.assign(new FinalError('the seat is taken', { code: 'TAKEN' }), { until: new Date(5), socket: new URL('a:b') });
      if (seat === 'down') throw new Error('the service is down');
      return new Map([[seat, ++this.state.reserved]]);
    }
  }
  class Booking extends DurableActor {
    state = { log: [] as unknown[] };
    readonly ctx = actorContext(this);

    book(seat: string) {
      this.send(Show, 'show', { onResult: 'reserved', onError: 'giveUp', context: seat, maxAttempts: 3 }).reserve(seat);
    }
    bookWithoutOnError(seat: string) {
      this.send(Show, 'show', { onResult: 'reserved', context: seat }).reserve(seat);
    }
    bookAndLeave(seat: string) {
      this.book(seat);
      this.deleteSelf();
    }
    reserved(seats: Map<string, number>, seat: string) {
      if (faults.callbacks-- > 0) throw new Error('not now');
      this.state.log.push([seat, seats]);
    }
    giveUp({ code, message, until, socket }: ActorError, seat?: string) {
      this.state.log.push([seat, { code, message, until, socket }]);
    }
    remindAt(date: Date) {
      this.after(date).note();
    }
    note() {
      this.state.log.push(this.ctx.now);
    }
    /** The type of a send without options does not depend on the sender, so a getter can infer it. */
    get show() {
      return this.send(Show, 'show');
    }
    askSelf() {
      this.ctx.send({ onResult: 'heard' }).answer();
    }
    answer() {
      return 42;
    }
    heard(answer: number) {
      this.state.log.push(answer);
    }
    failLater() {
      this.after(10, { name: 'n', onError: 'giveUp', context: 'timer', maxAttempts: 2 }).fail();
    }
    fail() {
      throw new Error('failed');
    }
    sendWith(sendOptions: object) {
      this.send(Show, 'show', sendOptions).reserve('a');
    }
    misuse() {
      // @ts-expect-error: there is no such method.
      this.send(Show, 'show', { onResult: 'nothing' });
      // @ts-expect-error: the callback expects another result.
      this.send(Show, 'show', { onResult: 'heard' }).reserve('a');
      // @ts-expect-error: the callback expects a context.
      this.send(Show, 'show', { onResult: 'reserved' });
      // @ts-expect-error: the callback expects another context.
      this.send(Show, 'show', { onResult: 'reserved', context: 7 });
      // @ts-expect-error: the callback does not accept an error.
      this.ctx.send({ onError: 'heard' });
      // @ts-expect-error: the callback does not accept an error.
      this.after(1, { onError: 'heard' });
      // @ts-expect-error: the callback expects another result.
      this.ctx.startTask('t', { onResult: 'heard' }).note();
      // @ts-expect-error: the method expects a number.
      this.ctx.call.heard('42');
      // @ts-expect-error: only the class's own methods are callbacks.
      this.ctx.send({ onResult: 'deleteSelf' });
      // @ts-expect-error: only the class's own methods receive messages.
      this.ctx.send().deleteSelf();
      // @ts-expect-error: this is not a method.
      this.ctx.call.state();
    }
  }
  const bed = await testActors(durableActors({ actors: { Show, Booking }, ...options }));
  const log = async () => (await bed.actors.Booking.state('b'))?.log;
  return { ...bed, ...bed.actors, booking: bed.actors.Booking('b'), attempts, gate, faults, log };
};

describe('onResult', () => {
  test('receives the result and the context, also from the actor itself', async () => {
    const { booking, advance, log } = await start();
    await booking.book('a1');
    await advance();
    await booking.askSelf();
    await advance();
    expect(await log()).toEqual([['a1', new Map([['a1', 1]])], 42]);
  });

  test('is retried like a message, without repeating its request', async () => {
    const { booking, advance, log, faults, attempts } = await start();
    faults.callbacks = 2;
    await booking.book('a1');
    await advance(HOUR_MS);
    expect([await log(), attempts]).toEqual([[['a1', new Map([['a1', 1]])]], [1]]);
  });

  test('does not depend on room in the inbox', async () => {
    const { Booking, advance, log, faults, stats } = await start({ maxInboxMessages: 2 });
    faults.callbacks = 1;
    for (const seat of ['a1', 'a2', 'a3', 'a4'])
      await Booking('b')
        .book(seat)
        .then(() => advance());
    expect((await stats()).messages).toBe(4);
    await advance(1000);
    expect(await log()).toHaveLength(4);
  });
});

describe('onError', () => {
  test('receives the last error after maxAttempts, instead of a dead letter', async () => {
    const { booking, advance, log, attempts, stats } = await start();
    await booking.book('down');
    await advance(HOUR_MS);
    expect([await log(), attempts, await stats()]).toMatchObject([[['down', { code: 'METHOD_THREW' }]], [1, 2, 3], { deadLetters: 0 }]);
  });

  test('receives a FinalError at once, with its plain properties, and the later messages of the sender follow', async () => {
    const { booking, advance, log } = await start();
    await Promise.all([booking.book('taken'), booking.book('a2')]);
    await advance();
    expect(await log()).toEqual([
      ['taken', { code: 'TAKEN', message: 'the seat is taken', until: new Date(5), socket: undefined }],
      ['a2', new Map([['a2', 1]])],
    ]);
  });

  test('receives the failure of a timer', async () => {
    const { booking, advance, log } = await start();
    await booking.failLater();
    await advance(1010);
    expect(await log()).toMatchObject([['timer', { message: 'failed' }]]);
  });
});

test('a caller receives the plain properties of an error', async () => {
  await expect((await start()).Show('show').reserve('taken')).rejects.toMatchObject({ code: 'TAKEN', until: new Date(5) });
});

test('without onError, a FinalError makes a dead letter at once', async () => {
  const { booking, advance, deadLetters } = await start();
  await booking.bookWithoutOnError('taken');
  await advance();
  expect(await deadLetters.list()).toMatchObject([{ method: 'reserve', attempts: 1, error: { code: 'TAKEN' } }]);
});

describe('a deleted sender receives no callback', () => {
  test('even if it was created again', async () => {
    const { Booking, Show, booking, advance, log, gate, now } = await start();
    await booking.book('slow');
    await Booking.delete('b');
    await booking.note();
    gate.resolve();
    await advance();
    expect([await log(), await Show.state('show')]).toEqual([[now()], { reserved: 1 }]);
  });

  test('that was already in its inbox, or that it requested in its last turn', async () => {
    const { booking, advance, log, faults, stats } = await start();
    faults.callbacks = 1;
    await booking.book('a1');
    await advance();
    await booking.bookAndLeave('a2');
    await advance(HOUR_MS);
    expect([await log(), await stats()]).toMatchObject([undefined, { messages: 0, deadLetters: 0 }]);
  });
});

test('a timer fires at its date, or at once if that has passed, and the turn sees the virtual time', async () => {
  const { booking, advance, log, now } = await start();
  const startedAt = now();
  await Promise.all([booking.remindAt(new Date(startedAt + 30 * HOUR_MS)), booking.remindAt(new Date(5))]);
  await advance(31 * HOUR_MS);
  expect(await log()).toEqual([startedAt, startedAt + 30 * HOUR_MS]);
  await expect(booking.remindAt(new Date(Number.NaN))).rejects.toMatchObject({ code: 'BAD_OPTION' });
});

test.each([{ onResult: 'nothing' }, { onError: 'constructor' }, { maxAttempts: 0 }, { onerror: 'giveUp' }])(
  'the options %j fail the turn',
  async (options) => await expect((await start()).booking.sendWith(options)).rejects.toMatchObject({ code: 'BAD_OPTION' }),
);
