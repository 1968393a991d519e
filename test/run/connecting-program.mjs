/** A server, or a client that adds at its start and on SIGUSR2, and stops its node on SIGTERM. */
import { replicated, swapTransport } from '@synod/core';
import { connect, runNode } from '@synod/run';
import { tcpTransport } from '@synod/transport-tcp';

const { TRANSPORT, NATS_URL } = process.env;
const counters = replicated({ initial: { total: 0 }, commands: { add: (value, by) => (value.total += by) } });

const parts = async ({ listen, peers }) => {
  if (TRANSPORT === 'tcp') return [counters];
  if (TRANSPORT === 'zmq') {
    const { zmqTransport } = await import('@synod/transport-zmq');
    return [counters, zmqTransport(listen && { listen, peers, clientBind: 'tcp://127.0.0.1:*' })];
  }
  const { natsTransport } = await import('@synod/transport-nats');
  const from = tcpTransport({ ...(listen && { listen, peers }), maxFrameBytes: 1_000_000 });
  return [counters, swapTransport({ from, to: natsTransport({ servers: NATS_URL }), step: 2 })];
};

if (process.argv[2] === 'server') await runNode(parts);
else {
  const node = await connect(parts);
  const add = (deadline) =>
    node
      .of(counters)
      .add(2, { deadline })
      .then(
        (total) => console.log(`total ${total}`),
        ({ code }) => console.log(code),
      );
  console.log(`${process.listenerCount('SIGTERM') + process.listenerCount('SIGINT')} signal handlers`);
  process.on('SIGUSR2', () => add(20_000)).on('SIGTERM', () => node.stop());
  await add(50);
}
