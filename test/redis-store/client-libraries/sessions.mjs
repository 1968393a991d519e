import { once } from 'node:events';
import { RedisStore } from 'connect-redis';
import express from 'express';
import session from 'express-session';
import { createClient } from 'redis5';

const client = await createClient({ url: process.argv[2] }).connect();
const app = express();
app.use(session({ store: new RedisStore({ client }), secret: 'secret', resave: false, saveUninitialized: false }));
app.get('/', (request, response) => {
  request.session.visits = (request.session.visits ?? 0) + 1;
  response.json(request.session.visits);
});
app.get('/leave', (request, response) => request.session.destroy(() => response.json('left')));
const server = app.listen(0, '127.0.0.1');
await once(server, 'listening');
const site = `http://127.0.0.1:${server.address().port}`;
const first = await fetch(site);
const headers = { cookie: first.headers.get('set-cookie').split(';')[0] };
const replies = [await first.json()];
for (const path of ['/', '/leave', '/']) replies.push(await (await fetch(site + path, { headers })).json());
console.log(JSON.stringify(replies));
process.exit();
