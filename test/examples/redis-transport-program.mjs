// A member that runs through `runNode`, at one step of a swap from TCP to the Redis server in its arguments.
import { replicated, swapTransport } from '@synod/core';
import { redisTransport } from '@synod/example-custom-transport';
import { runNode } from '@synod/run';
import { tcpTransport } from '@synod/transport-tcp';

const [url, step] = process.argv.slice(2);
const counter = replicated({ initial: { total: 0 }, commands: { add: (value, by) => (value.total += by) } });

await runNode(({ listen, peers }) => [
  counter,
  swapTransport({ from: tcpTransport({ listen, peers }), to: redisTransport(url), step: Number(step) }),
]);
