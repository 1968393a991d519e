/** A member, or a client that starts a write and a read every 50 ms, and prints each outcome with the leader that its status names. */
import { replicated } from '@synod/core';
import { connect, runNode } from '@synod/run';

const CALL_INTERVAL_MS = 50;
const { TRANSPORT, NATS_URL, CLIENT_BIND } = process.env;

const counters = replicated({
  name: 'counters',
  initial: { total: 0 },
  commands: { add: (value, by) => (value.total += by) },
  reads: { total: (value) => value.total },
});

const parts = async ({ listen, peers }) => {
  if (TRANSPORT === 'nats') return [counters, (await import('@synod/transport-nats')).natsTransport({ servers: NATS_URL })];
  if (TRANSPORT === 'tcp') return [counters];
  return [counters, (await import('@synod/transport-zmq')).zmqTransport(listen && { listen, peers, clientBind: CLIENT_BIND })];
};

if (process.argv[2] === 'member') await runNode(parts);
else {
  const node = await connect(parts);
  const client = node.of(counters);
  const report = (call) =>
    call.then(
      () => console.log(`served by ${node.status().groups.counters.leader}`),
      (error) => console.log(`failed with ${error.code}`),
    );
  await client.add(0, { deadline: 60_000 });
  setInterval(() => {
    report(client.add(1));
    report(client.total());
  }, CALL_INTERVAL_MS);
}
