// A member or client that writes to its own durable actor until SIGTERM. Its argument is the JSON of its settings.
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { startNode, swapTransport } from '@synod/core';
import { DurableActor, durableActors } from '@synod/durable-actors';
import { connect, runNode } from '@synod/run';
import { natsTransport } from '@synod/transport-nats';
import { tcpTransport } from '@synod/transport-tcp';
import { zmqTransport } from '@synod/transport-zmq';

class Counter extends DurableActor {
  state = { total: 0 };

  add(amount) {
    return (this.state.total += amount);
  }
}

const { self, key, from, to, step, join, options } = JSON.parse(process.argv[2]);
const counters = durableActors({ actors: { Counter } });
const transportOf = (name) => ({ tcp: tcpTransport, nats: natsTransport, zmq: zmqTransport })[name](options[name]);
const add = (node, actor, amount) => node.of(counters).Counter(actor).add(amount);

const MAX_WRITES = 100;

const write = async (node, stopping) => {
  for (let i = 0; i < MAX_WRITES && !stopping.aborted; i++) {
    const startedAt = performance.now();
    const total = await add(node, key, 1);
    const ms = Math.round(performance.now() - startedAt);
    console.log(`wrote ${total} in ${ms} ms`);
    // On a busy machine, writes at a fixed rate would use up the processes' share of the CPU.
    await sleep(100 + 5 * ms, undefined, { signal: stopping }).catch(() => {});
  }
};

if (self === undefined) {
  const swapOf = ({ listen, peers, tls }) =>
    swapTransport({ from: from === 'tcp' ? tcpTransport({ listen, peers, tls }) : transportOf(from), to: transportOf(to), step });
  await runNode(step === 0 ? [counters] : (settings) => [counters, swapOf(settings)], (node, stopping) => {
    // Like a load balancer, the test directs work to a member once it is ready.
    let writing;
    process.once('SIGUSR2', () => {
      writing = write(node, stopping);
    });
    return { close: async () => void (await writing) };
  });
} else {
  const stopping = new AbortController();
  const stopped = once(process, 'SIGTERM').then(() => stopping.abort());
  const node = await (join === undefined ? connect([counters]) : startNode({ self, name: 'synod', join }, transportOf(to), counters));
  process.once('SIGUSR2', async () => {
    const totals = await Promise.all(Array.from({ length: 40 }, (_, i) => add(node, `${i}`, 0)));
    console.log(`totals ${JSON.stringify(totals)}`);
  });
  await Promise.all([write(node, stopping.signal), stopped]);
  await node.stop();
}
