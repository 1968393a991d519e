import type { IncomingMessage, ServerResponse } from 'node:http';
import { text } from 'node:stream/consumers';
import type { ActorCollection } from 'synod/durable-actors';
import { httpStatus } from 'synod/run';
import { DEADLINE_MS } from './connection.ts';
import type { Conversation } from './conversation.ts';

const MAX_BODY_BYTES = 16 * 1024;

/** Serves a room's questions to programs: GET lists them, and POST asks one. */
export const serveQuestions = async (
  request: IncomingMessage,
  response: ServerResponse,
  conversations: ActorCollection<Conversation>,
  room: string,
): Promise<void> => {
  const conversation = conversations(room, { deadline: DEADLINE_MS });
  try {
    if (request.method === 'GET') {
      const questions = await conversation.questions();
      response.writeHead(200, { 'content-type': 'application/json' }).end(`${JSON.stringify(questions)}\n`);
    } else if (request.method !== 'POST') response.writeHead(405, { allow: 'GET, POST' }).end();
    else if (request.headers['transfer-encoding'] !== undefined) response.writeHead(411).end('Send a Content-Length\n');
    else if (Number(request.headers['content-length']) > MAX_BODY_BYTES) response.writeHead(413).end('The question is too long\n');
    else {
      await conversation.ask(await text(request));
      response.writeHead(204).end();
    }
  } catch (error) {
    response.writeHead(httpStatus(error, { METHOD_THREW: 409 })).end(`${(error as Error).message}\n`);
  }
};
