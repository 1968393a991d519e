import { readFileSync } from 'node:fs';
import { createServer, type IncomingMessage, type Server } from 'node:http';
import { stripTypeScriptTypes } from 'node:module';
import type { ActorCollection } from 'synod/durable-actors';
import { WebSocketServer } from 'ws';
import { send, serveCommands, streamEvents } from './connection.ts';
import type { Conversation } from './conversation.ts';
import { serveQuestions } from './questions.ts';

const MAX_CONNECTIONS = 1_000;
const MAX_COMMAND_BYTES = 16 * 1024;

const read = (path: string): string => readFileSync(new URL(path, import.meta.url), 'utf8');

const FILES = new Map([
  ['/', { body: read('../public/index.html'), type: 'text/html' }],
  ['/style.css', { body: read('../public/style.css'), type: 'text/css' }],
  ['/page.js', { body: stripTypeScriptTypes(read('page.ts')), type: 'text/javascript' }],
]);

const ROOM = /^[\w-]{1,64}$/;

/** Serves the page and its WebSockets. Without a load balancer, `urls` lists all nodes, so that a page can move to another one. */
export const webServer = (self: string, urls: readonly string[], conversations: ActorCollection<Conversation>): Server => {
  const server = createServer((request, response) => {
    const [path = '/'] = (request.url ?? '/').split('?');
    const [, room = ''] = /^\/rooms\/(.+)\/questions$/.exec(path) ?? [];
    const found = FILES.get(path);
    if (found !== undefined) response.writeHead(200, { 'content-type': `${found.type}; charset=utf-8` }).end(found.body);
    else if (!ROOM.test(room)) response.writeHead(404).end('Not found\n');
    else if (!isTrusted(request)) response.writeHead(403).end('Requests from other sites are refused\n');
    else void serveQuestions(request, response, conversations, room);
  });
  server.maxConnections = MAX_CONNECTIONS;
  // Browsers let any site open a WebSocket or post a form, so the server must check the origin. Other clients send none.
  const isTrusted = ({ headers: { origin, host } }: IncomingMessage): boolean =>
    origin === undefined || (urls.length > 0 ? urls : [`http://${host}`, `https://${host}`]).includes(origin);
  const verifyClient = ({ req }: { req: IncomingMessage }): boolean => isTrusted(req);
  const sockets = new WebSocketServer({ server, verifyClient, maxPayload: MAX_COMMAND_BYTES });
  // It repeats the errors of the HTTP server, which `runNode` reports.
  sockets.on('error', () => {});
  sockets.on('connection', (socket, { url = '/' }) => {
    socket.on('error', (error) => console.error(`node ${self} closed a WebSocket: ${error.message}`));
    const query = new URLSearchParams(url.split('?')[1]);
    const room = query.get('room') ?? undefined;
    if (room !== undefined && !ROOM.test(room)) return socket.close(1008, 'invalid room');
    send(socket, { type: 'hello', node: self, urls });
    streamEvents(socket, conversations, query.get('after') ?? undefined, room);
    serveCommands(socket, conversations, room);
  });
  return server;
};
