import { autoJoin, logger, MemoryStorage, memoryStorage, silentLogger, swapTransport } from '@synod/core';
import { whyNotReady } from '@synod/operator';
import { tcpTransport } from '@synod/transport-tcp';
import { newCurveKeys, zmqTransport } from '@synod/transport-zmq';
import { expect, test } from 'vitest';
import { authority } from '../../../support/certificates.js';
import { counters } from '../../../support/counters.js';
import { freePorts } from '../../../support/machine.js';
import { RealTimeNodes } from '../../../support/real-time-nodes.js';

const IDS = ['a', 'b', 'c'];
const FOUNDERS = ['a', 'b'];

test.each(['TLS', 'CURVE'])('a cluster with a member that joined later turns on %s on a second port', async (security) => {
  const ports = await freePorts(2 * IDS.length);
  const { issue, certificate: ca } = await authority();
  const keys = new Map(IDS.map((id) => [id, newCurveKeys()]));
  const publicKeys = Object.fromEntries([...keys].map(([id, { publicKey }]) => [id, publicKey]));
  const addressOf = (id: string, isSecure: boolean) => `tcp://127.0.0.1:${ports[2 * IDS.indexOf(id) + Number(isSecure)]}`;
  const transportOf = async (id: string, isSecure: boolean) => {
    const listen = addressOf(id, isSecure);
    const peers = Object.fromEntries((FOUNDERS.includes(id) ? FOUNDERS : [id]).map((each) => [each, addressOf(each, isSecure)]));
    const curve = { secretKey: keys.get(id)!.secretKey, nodes: publicKeys };
    if (security === 'CURVE') return zmqTransport({ bind: listen, peers, ...(isSecure && { curve }) });
    const { certificate: cert, key } = await issue(id, 'both');
    return tcpTransport({ listen, peers, ...(isSecure && { tls: { cert, key, ca } }) });
  };
  const storages = new Map(IDS.map((id) => [id, new MemoryStorage()]));
  const nodes = new RealTimeNodes({
    ids: FOUNDERS,
    parts: (id) => [memoryStorage(storages.get(id)), counters, autoJoin(), logger(silentLogger)],
  });
  const restart = async (id: string, step: number): Promise<void> => {
    await nodes.stop(id);
    const transport = swapTransport({ from: await transportOf(id, false), to: await transportOf(id, true), step });
    const node = await nodes.start(FOUNDERS.includes(id) ? id : { self: id, join: [addressOf('a', step === 3)] }, transport);
    await expect.poll(() => whyNotReady(node.status()), { timeout: 60_000 }).toBeUndefined();
  };

  await Promise.all(FOUNDERS.map((id) => restart(id, 0)));
  await restart('c', 0);
  let total = 0;
  for (const step of [1, 2, 3])
    for (const id of IDS) {
      await restart(id, step);
      expect(await nodes.node(id).of(counters).submit({ add: 2 }, { deadline: 60_000 })).toBe((total += 2));
    }
  expect(nodes.node('b').status().transport).toContain(security);
});
