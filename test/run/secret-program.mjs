// A member or client from the build at the URL `root`. A client increments its own counter until SIGTERM, and checks every result.
import { setTimeout as sleep } from 'node:timers/promises';

const { root, transport, key, expected = {}, deadline } = JSON.parse(process.argv[2]);
const load = (name) => import(new URL(`packages/${name}/dist/index.js`, root));
const { replicated } = await load('core');
const { connect, runNode } = await load('run');
const { zmqTransport } = transport === 'zmq' ? await load('transport-zmq') : {};

const counters = replicated({
  name: 'counters',
  initial: { totals: {} },
  commands: { increment: ({ totals }, name) => (totals[name] = (totals[name] ?? 0) + 1) },
  reads: { total: ({ totals }, name) => totals[name] ?? 0 },
});

if (key === undefined) {
  const zmq = ({ listen, peers }) => [counters, zmqTransport({ bind: listen, peers, clientBind: listen.replace(/\d+$/, '7201') })];
  await runNode(zmqTransport ? zmq : [counters], async (node) => void (await node.of(counters).total('', { deadline })));
} else {
  const stopping = new AbortController();
  process.once('SIGTERM', () => stopping.abort());
  const node = await connect(zmqTransport ? [counters, zmqTransport()] : [counters]);
  const check = (name, found, wanted) => {
    if (found !== wanted) throw new Error(`the total of ${name} is ${found} instead of ${wanted}`);
  };
  for (const [name, total] of Object.entries(expected)) check(name, await node.of(counters).total(name, { deadline }), total);
  for (let total = 1; !stopping.signal.aborted; total++) {
    const startedAt = performance.now();
    check(key, await node.of(counters).increment(key, { deadline }), total);
    console.log(`wrote ${total} in ${Math.round(performance.now() - startedAt)} ms`);
    await sleep(20);
  }
  await node.stop();
}
