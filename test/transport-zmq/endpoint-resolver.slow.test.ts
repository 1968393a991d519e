import { DnsResolver } from '@synod/core/transport';
import { newCurveKeys } from '@synod/transport-zmq';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { freePorts } from '../support/machine.js';
import { bytes, connected, received, reported, resendUntil, started } from './support.js';

const [A, B, C] = ['127.0.0.1', '127.0.0.2', '127.0.0.3'];

afterEach(() => void vi.restoreAllMocks());

/** Starts three nodes on one port. They find b by a host name, which at first has the given addresses. */
const start = async (addresses: readonly string[], hasCurve = false) => {
  const lookup = vi.spyOn(DnsResolver.prototype, 'addresses').mockResolvedValue(addresses);
  const [port] = await freePorts(1);
  const peers = { a: `tcp://${A}:${port}`, b: `tcp://b.test:${port}`, c: `tcp://${C}:${port}` };
  const keys = { a: newCurveKeys(), b: newCurveKeys(), c: newCurveKeys() };
  const nodes = { a: keys.a.publicKey, b: keys.b.publicKey, c: keys.c.publicKey };
  const node = (self: keyof typeof keys, host: string) =>
    started(self, {
      bind: `tcp://${host}:${port}`,
      peers,
      heartbeat: 100,
      ...(hasCurve && { curve: { secretKey: keys[self].secretKey, nodes } }),
    });
  await node('c', C);
  const [b, a] = [await node('b', B), await node('a', A)];
  return { a, lookup, reachB: () => resendUntil(() => a.transport.send('b', bytes('hello')), received(b, 'hello')) };
};

describe.runIf(process.platform === 'linux')('a host name that leads to another node', () => {
  test('is resolved again, and the move is reported', async () => {
    const { a, lookup, reachB } = await start([C]);
    await connected(a, 'b');
    lookup.mockResolvedValue([B]);
    await reachB();
    expect((await reported(a, 'disconnected', ({ node }) => node === 'b')).reason).toContain(`it has not replied at tcp://${C}`);
  });

  test('is resolved again with CURVE', async () => {
    const { a, lookup, reachB } = await start([C], true);
    await reported(a, 'refused');
    lookup.mockResolvedValue([B]);
    await expect(reachB()).resolves.toBeDefined();
  });

  test('is tried at its other addresses', async () => {
    vi.spyOn(Math, 'random').mockReturnValue(0.75);
    const { reachB } = await start([C, B]);
    await expect(reachB()).resolves.toBeDefined();
  });
});
