/** Increments a key through a Redis port until SIGTERM. It fails unless each reply follows the previous one, starting after `total`. */
import { connect } from 'node:net';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';

let [port, total] = process.argv.slice(2).map(Number);
const stopping = new AbortController();
process.once('SIGTERM', () => stopping.abort());
const socket = connect(port, '127.0.0.1');
const replies = createInterface(socket)[Symbol.asyncIterator]();
while (!stopping.signal.aborted) {
  socket.write('INCR total\r\n');
  const { value } = await replies.next();
  if (value !== `:${++total}`) throw new Error(`the reply is ${value} instead of :${total}`);
  console.log(`wrote ${total}`);
  await sleep(20);
}
socket.destroy();
