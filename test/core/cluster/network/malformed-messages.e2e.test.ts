import { setImmediate as nextEventLoopTurn } from 'node:timers/promises';
import { logger, memoryStorage, type Part, type Replicated, type SubmitOptions, silentLogger, startNode } from '@synod/core';
import { SeededRandom } from '@synod/core/simulation';
import { threads } from '@synod/threads';
import { natsTransport } from '@synod/transport-nats';
import { tcpTransport } from '@synod/transport-tcp';
import { zmqTransport } from '@synod/transport-zmq';
import { expect, onTestFinished, test } from 'vitest';
import { cluster } from '../../../support/counters.js';
import { runningNatsServer } from '../../../support/nats-server.js';
import { RealTimeNodes } from '../../../support/real-time-nodes.js';
import { LONG_DEADLINE } from '../../../support/single-node.js';
import { freePeers } from '../../../support/sockets.js';
import { exportOf } from '../../../support/thread-module.js';
import { byTier, FIRST_SEED } from '../../../support/tier.js';
import { freePeers as freeEndpoints } from '../../../transport-zmq/support.js';
import { SERVICES, type Service } from './fuzzed-services.js';
import { MessageFuzzer } from './message-fuzzer.js';

type Member = 'a' | 'b' | 'c';

const TRANSPORTS: Record<string, () => Promise<{ member: (self: Member) => Part; client: Part }>> = {
  async TCP() {
    const peers = await freePeers();
    return { member: (self) => tcpTransport({ listen: peers[self], peers }), client: tcpTransport({ peers }) };
  },
  async ZeroMQ() {
    const [peers, doors] = [await freeEndpoints(), await freeEndpoints()];
    return {
      member: (self) => zmqTransport({ bind: peers[self], peers, clientBind: doors[self] }),
      client: zmqTransport({ servers: doors }),
    };
  },
  async NATS() {
    const { url } = await runningNatsServer();
    return { member: () => natsTransport({ servers: url }), client: natsTransport({ servers: url }) };
  },
};

interface Bank {
  pay(sum: number, options?: SubmitOptions): Promise<number>;
}

const BANK = new URL('../../../threads/bank.js', import.meta.url);
const bank = await exportOf<Replicated<Bank>>(BANK, 'bank');

test.each(Object.entries(TRANSPORTS))('members, one with a worker thread, survive faulty messages over %s', async (_, createTransports) => {
  const { member, client } = await createTransports();
  const fuzzer = new MessageFuzzer(cluster.nodes, new SeededRandom(FIRST_SEED));
  const services = ['Multi-Paxos', 'durable actors'].map((name) => SERVICES[name]?.((group) => fuzzer.groupPart(group)) as Service);
  const parts = [...services.flatMap(({ parts }) => parts), bank, logger(silentLogger)];
  const nodes = new RealTimeNodes({
    parts: (self) => [
      member(self as Member),
      memoryStorage(),
      ...parts,
      ...(self === 'c' ? [threads(1, BANK, { timeout: LONG_DEADLINE.deadline })] : []),
    ],
  });
  const members = await nodes.startAll();
  const web = await startNode({ self: 'web', cluster }, fuzzer.nodePart, client, ...parts);
  onTestFinished(() => web.stop());
  await web.of(bank).pay(1, LONG_DEADLINE);
  await fuzzer.record(async () => {
    for (const service of services) await service.write(web, 'web', 3);
  });
  for (const service of services) await service.write(nodes.node('a'), 'key of a member', 11);

  // The bank has the same protocol, and its roles on c run in the worker.
  const routes = fuzzer.routes.flatMap((route) =>
    route.isForgery ? [] : route.group === 'fuzzed' ? [{ ...route, group: 'bank' }] : [route],
  );
  for (let round = 0; round < byTier(1, 10); round++)
    for (const route of routes) {
      fuzzer.sendGenerated(route);
      fuzzer.sendDamaged();
      fuzzer.sendMutated();
      await nextEventLoopTurn();
    }

  for (const node of members) {
    await expect.poll(() => node.status().counters['frames.refused.role'], { timeout: LONG_DEADLINE.deadline }).toBeGreaterThan(0);
    for (const service of services) expect(await service.read(node, 'key of a member')).toBe(11);
  }
  expect(await nodes.node('c').of(bank).pay(2, LONG_DEADLINE)).toBe(97);
  expect(members.map((node) => node.status().state)).toEqual(['running', 'running', 'running']);
});
