import { swapTransport } from '@synod/core';
import { runNode } from '@synod/run';
import { tcpTransport } from '@synod/transport-tcp';
import { serve } from './events.mjs';
import { chat } from './room.mjs';

const { STEP, NEW_PORT } = process.env;
const onNewPort = (address) => address.replace(/\d+$/, NEW_PORT);

await runNode(({ listen, peers, tls }) => {
  const newPeers = Object.fromEntries(Object.entries(peers).map(([id, address]) => [id, onNewPort(address)]));
  const from = tcpTransport({ listen, peers });
  const to = tcpTransport({ listen: onNewPort(listen), peers: newPeers, tls });
  return [swapTransport({ from, to, step: Number(STEP) }), chat];
}, serve);
