import { RefusedError, StoppedError } from 'synod';
import type { ActorCollection } from 'synod/durable-actors';
import type { WebSocket } from 'ws';
import type { Conversation } from './conversation.ts';
import type { Command, Update } from './protocol.ts';

const DEFAULT_ROOM = 'lobby';
/** Longer than a failover. */
export const DEADLINE_MS = 30_000;
/** The time after which a node that has lost the others sends its pages away. It outlasts a failover. */
const CUT_OFF_MS = 10_000;
/** A page that lags further is disconnected, and resumes from its cursor. */
const MAX_BUFFERED_BYTES = 4 * 1024 * 1024;

type Conversations = ActorCollection<Conversation>;

export const send = (socket: WebSocket, update: Update): void => {
  if (socket.bufferedAmount > MAX_BUFFERED_BYTES) socket.close();
  else socket.send(JSON.stringify(update));
};

/** Sends the entries after a cursor to a page, until its socket closes. */
export const streamEvents = (socket: WebSocket, conversations: Conversations, after?: string, room = DEFAULT_ROOM): void => {
  const unsubscribe = (): void => subscription.unsubscribe();
  socket.once('close', unsubscribe);
  const subscription = conversations.history$(room, 'events', { after, timeout: CUT_OFF_MS }).subscribe({
    next: ({ cursor, entry }) => send(socket, { type: 'entry', cursor, entry }),
    complete: () => socket.close(),
    error: (error: Error) => {
      socket.off('close', unsubscribe);
      if (error instanceof RefusedError && (error.code === 'HISTORY_RESET' || error.code === 'HISTORY_TRIMMED')) {
        send(socket, { type: 'reset' });
        streamEvents(socket, conversations, undefined, room);
      } else {
        // If this node is starting, stopping or cut off, the page just tries the next one.
        const isUnavailable = error instanceof StoppedError || (error instanceof RefusedError && error.code === 'UNAVAILABLE');
        if (!isUnavailable) send(socket, { type: 'error', message: error.message });
        socket.close();
      }
    },
  });
};

const execute = async (conversations: Conversations, room: string, json: string): Promise<void> => {
  const command: Partial<Command> | null = JSON.parse(json);
  const options = { deadline: DEADLINE_MS };
  if (command?.type === 'ask' && typeof command.text === 'string') return conversations(room, options).ask(command.text);
  if (command?.type === 'stop') return conversations(room, options).stop();
  if (command?.type === 'clear') return conversations.delete(room, options);
  throw new Error('A command has the type "ask" and a text, or the type "stop" or "clear".');
};

/** Executes the commands of a page. Their effects reach all pages through the history, so only a failure has a reply. */
export const serveCommands = (socket: WebSocket, conversations: Conversations, room = DEFAULT_ROOM): void => {
  socket.on('message', (data) => {
    execute(conversations, room, String(data)).catch((error: Error) => send(socket, { type: 'error', message: error.message }));
  });
};
