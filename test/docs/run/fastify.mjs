import { httpStatus, runNode } from '@synod/run';
import fastify from 'fastify';
import { chat } from './room.mjs';

const { PORT, HOST } = process.env;

await runNode([chat], async (node) => {
  const app = fastify();
  app.get('/rooms/:name', ({ params }) => node.of(chat).Room(params.name).recent());
  app.setErrorHandler((error, _request, reply) => reply.code(error.statusCode ?? httpStatus(error)).send(error));
  await app.listen({ port: Number(PORT), host: HOST });
  return app;
});
