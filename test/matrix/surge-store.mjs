/** A node of the Redis-compatible store whose RPUSH takes time without using the CPU. The last argument is that time in ms. */
import { STORE_COMMANDS } from '../../packages/redis-store/dist/store/commands.js';

const costMs = Number(process.argv.pop());
const gate = new Int32Array(new SharedArrayBuffer(4));
const command = STORE_COMMANDS.get('RPUSH');
const { run } = command;
command.run = (...args) => {
  Atomics.wait(gate, 0, 0, costMs);
  return run(...args);
};
await import('../../packages/redis-store/dist/main.js');
