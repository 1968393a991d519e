import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { ActorCollection } from '@synod/durable-actors';
import { WebSocketServer } from 'ws';
import { send, serveCommands, streamEvents } from './connection.js';
import type { Conversation } from './conversation.js';

const MAX_CONNECTIONS = 1_000;
const MAX_COMMAND_BYTES = 16 * 1024;

const file = (path: string, type: string) => ({ body: readFileSync(new URL(path, import.meta.url)), type });

const FILES = new Map([
  ['/', file('../public/index.html', 'text/html')],
  ['/style.css', file('../public/style.css', 'text/css')],
  ['/page.js', file('page.js', 'text/javascript')],
]);

/** Serves the page and its WebSockets at the URL of the node `self`. */
export const startWebServer = async (
  self: string,
  urlsByNode: Readonly<Record<string, string>>,
  conversations: ActorCollection<Conversation>,
): Promise<void> => {
  const urls = Object.values(urlsByNode);
  const server = createServer(({ url = '/' }, response) => {
    const found = FILES.get(url);
    if (found === undefined) response.writeHead(404).end('Not found\n');
    else response.writeHead(200, { 'content-type': `${found.type}; charset=utf-8` }).end(found.body);
  });
  server.maxConnections = MAX_CONNECTIONS;
  // Browsers let any site open a WebSocket, so the server must check the origin.
  const verifyClient = ({ origin }: { origin: string }): boolean => urls.includes(origin);
  new WebSocketServer({ server, verifyClient, maxPayload: MAX_COMMAND_BYTES }).on('connection', (socket, { url = '/' }) => {
    socket.on('error', (error) => console.error(`node ${self} closed a WebSocket: ${error.message}`));
    send(socket, { type: 'hello', node: self, urls });
    streamEvents(socket, conversations, new URLSearchParams(url.split('?')[1]).get('after') ?? undefined);
    serveCommands(socket, conversations);
  });
  const { hostname, port } = new URL(urlsByNode[self] as string);
  await once(server.listen(Number(port), hostname), 'listening');
};
