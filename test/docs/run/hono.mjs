import { serve } from '@hono/node-server';
import { httpStatus, runNode } from '@synod/run';
import { Hono } from 'hono';
import { chat } from './room.mjs';

const { PORT, HOST } = process.env;

await runNode([chat], (node) => {
  const app = new Hono();
  app.get('/rooms/:name', async (c) => c.json(await node.of(chat).Room(c.req.param('name')).recent()));
  app.onError((error, c) => {
    if (error.getResponse) return error.getResponse();
    console.error(error);
    return c.body(null, httpStatus(error));
  });
  return serve({ fetch: app.fetch, port: Number(PORT), hostname: HOST });
});
