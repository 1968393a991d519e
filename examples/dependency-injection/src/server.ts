import { createServer } from 'node:http';
import { httpStatus, runNode } from 'synod/run';
import { createApp } from './app.ts';
import { Teller } from './teller.ts';

const { container, lifecycle, parts } = createApp();

await runNode([...parts, lifecycle], () => {
  const teller = container.get(Teller);
  teller.balance$().subscribe((balance) => console.log('balance:', balance));

  return createServer((request, response) => {
    if (request.method !== 'POST') return void response.writeHead(405).end();
    teller.deposit(10).then(
      (balance) => response.end(`${balance}\n`),
      (error) => response.writeHead(httpStatus(error)).end(),
    );
  }).listen(Number(process.env.PORT ?? 8080), '127.0.0.1');
});
