import { DnsResolver } from '@synod/core/transport';
import { expect, onTestFinished, test, vi } from 'vitest';
import { started as startedTcp } from '../../transport-tcp/support.js';
import { started as startedZmq } from '../../transport-zmq/support.js';

/** 127.0.0.1 as one number, which the system resolves like a host name, without an entry in /etc/hosts. */
const HOST = '2130706433';

test.runIf(process.platform === 'linux').each([
  ['TCP', (peers: Record<string, string>, nodes: string[]) => startedTcp('a', { listen: `${HOST}:0`, peers }, nodes)],
  ['ZeroMQ', (peers: Record<string, string>, nodes: string[]) => startedZmq('a', { bind: `tcp://${HOST}:*`, peers }, nodes)],
])('%s warns about a loopback address, whether a peer is configured or learned', async (_, start) => {
  const lookup = vi.spyOn(DnsResolver.prototype, 'addresses').mockRejectedValue(new Error('unknown host'));
  onTestFinished(() => lookup.mockRestore());
  const b = 'tcp://b.test:7101';
  const [configured, learning] = [await start({ b }, ['a', 'b']), await start({}, ['a'])];
  expect(learning.log).toEqual([]);
  learning.transport.reach('b', b);
  for (const { log } of [configured, learning])
    await expect.poll(() => JSON.stringify(log)).toContain(`${HOST} resolves to the loopback address 127.0.0.1`);
});
