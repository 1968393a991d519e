import { createServer } from 'node:http';
import { sendEvents } from '@synod/run';
import { chat } from './room.mjs';

export const serve = (node) =>
  createServer(async (request, response) => {
    const { Room } = node.of(chat);
    if (request.method === 'POST') return response.end(`${await Room('lobby').post(request.url.slice(1))}`);
    sendEvents(response, (after) => Room.history('lobby', 'posts', { after }));
  }).listen(process.env.PORT, process.env.HOST);
