import { httpStatus, runNode } from '@synod/run';
import express from 'express';
import { chat } from './room.mjs';

const { PORT, HOST } = process.env;

await runNode([chat], (node) => {
  const app = express();
  app.get('/rooms/:name', async ({ params }, response) => response.json(await node.of(chat).Room(params.name).recent()));
  app.use((error, _request, _response, next) => next(Object.assign(error, { status: error.status ?? httpStatus(error) })));
  return app.listen(PORT, HOST);
});
