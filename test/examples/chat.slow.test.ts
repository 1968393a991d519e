import { EventEmitter } from 'node:events';
import { testActors } from '@synod/durable-actors/testing';
import { filter, firstValueFrom, ReplaySubject } from 'rxjs';
import { expect, onTestFinished, test } from 'vitest';
import { serveCommands, streamEvents } from '../../examples/chat/src/connection.js';
import { chat, type Model, withModel } from '../../examples/chat/src/conversation.js';
import type { Update } from '../../examples/chat/src/protocol.js';

const HISTORY_ENTRIES = 10_000;

const failingModel: Model = {
  name: 'failing',
  async *stream() {
    yield 'partial';
    throw new Error('the model is down');
  },
};

const startChat = async () => {
  const { actors, advance } = await testActors(chat, { services: withModel(failingModel) });
  /** Connects a fake WebSocket. `first` resolves with the first update that matches. */
  const connect = (after?: string) => {
    const updates$ = new ReplaySubject<Update>();
    const socket = Object.assign(new EventEmitter(), {
      bufferedAmount: 0,
      send: (json: string) => updates$.next(JSON.parse(json)),
      close: (): void => void socket.emit('close'),
    });
    onTestFinished(socket.close);
    streamEvents(socket as never, actors.Conversation, after);
    serveCommands(socket as never, actors.Conversation);
    const first = (matches: (update: Update) => boolean) => firstValueFrom(updates$.pipe(filter(matches)));
    return { socket, first };
  };
  return { lobby: actors.Conversation('lobby'), advance, connect };
};

test('a page whose cursor was trimmed is reset, and receives the remaining entries', async () => {
  const { lobby, connect } = await startChat();
  const record = (i: number) => lobby.record({ type: 'chunk', text: String(i) });
  await record(0);
  const earlier = connect();
  const { cursor } = (await earlier.first(({ type }) => type === 'entry')) as { cursor: string };
  earlier.socket.close();
  for (let from = 1; from <= HISTORY_ENTRIES; from += 1_000) await Promise.all(Array.from({ length: 1_000 }, (_, i) => record(from + i)));
  await record(HISTORY_ENTRIES + 1);

  const { first } = connect(cursor);
  expect(await first(() => true)).toEqual({ type: 'reset' });
  expect(await first(({ type }) => type === 'entry')).toMatchObject({ entry: { text: '2' } });
});

test('an answer ends as failed if the model keeps failing, and the next question is accepted', async () => {
  const { lobby, advance, connect } = await startChat();
  await lobby.ask('first');
  await advance(60_000);
  const end = await connect().first((update) => update.type === 'entry' && update.entry.type === 'end');
  expect(end).toMatchObject({ entry: { outcome: 'failed' } });
  await expect(lobby.ask('second')).resolves.toBeUndefined();
  await advance(60_000);
});

test.each(['{', 'null', '{"type":"ask","text":1}', '{"type":"record"}'])('the command %s gets an error', async (json) => {
  const { socket, first } = (await startChat()).connect();
  socket.emit('message', json);
  expect(await first(() => true)).toEqual({ type: 'error', message: expect.stringMatching(/JSON|A command has the type/) });
});
