import { colocated, memoryStorage, replicated } from '@synod/core';
import { tcpTransport } from '@synod/transport-tcp';
import { zmqTransport } from '@synod/transport-zmq';
import { PATIENT, print, printOutcome, startQuietNode } from './support/index.mjs';

const ANY_PORT = 'tcp://127.0.0.1:0';
const meter = replicated({ initial: { bytes: 0 }, commands: { add: (value, text) => (value.bytes += text.length) } });
const options = { self: 'a', cluster: colocated(['a']) };

for (const [name, transport, ports] of [
  ['TCP', tcpTransport, { listen: ANY_PORT }],
  ['ZeroMQ', zmqTransport, { bind: ANY_PORT, clientBind: ANY_PORT }],
]) {
  const node = await startQuietNode(options, transport(ports), memoryStorage(), meter);
  print(`${name} node`, await node.of(meter).add('first', PATIENT));
  const [{ at }] = node.members.list();
  print(`${name} address`, at.replace(/:\d+/g, ':PORT'));
  for (const [self, address] of Object.entries({ 'advertised-address': at, 'host-and-port': at.split('//').at(-1) }))
    await printOutcome(`${name} client with ${self}`, async () => {
      const client = await startQuietNode({ self, join: [address] }, transport({}), meter);
      return client
        .of(meter)
        .add('x'.repeat(500_000), PATIENT)
        .finally(() => client.stop());
    });
  await node.stop();
  await printOutcome(`${name} with an unknown option`, () =>
    startQuietNode(options, transport({ ...ports, hartbeat: 1 }), memoryStorage(), meter),
  );
}
