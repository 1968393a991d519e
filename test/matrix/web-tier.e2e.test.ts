import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { freePorts } from '../support/machine.js';
import { SecuredDeployment } from './secured-deployment.js';
import { CLIENT } from './secured-transports.js';

const PODS = 6;
const SERVERS = ['a', 'b', 'c'];
const REQUEST_INTERVAL_MS = 150;

test.each([
  ['TCP with TLS', 'tcp'],
  ["NATS with TLS and the manual's permissions", 'nats'],
  ['ZeroMQ with CURVE', 'zmq'],
] as const)(
  'over %s, six pods with one identity repeat each request during a crash and a deploy, and each counts once',
  async (_, transport) => {
    const shop = await SecuredDeployment.open(transport, 'shop');
    const ports = await freePorts(PODS);
    await Promise.all(ports.map((port) => shop.spawn(CLIENT, { PORT: String(port) }).prints('has started')));
    await shop.start(...SERVERS);

    const add = async (pod: number, account: number, key: string): Promise<string> => {
      const url = `http://127.0.0.1:${ports[pod % PODS]}/account-${account}/add`;
      return (await fetch(url, { method: 'POST', headers: { 'Idempotency-Key': key } })).text();
    };
    const counts = ports.map(() => 0);
    let isDeploying = true;
    const sendRequests = async (account: number): Promise<void> => {
      for (let count = 1; isDeploying; count++) {
        const send = (pod: number) => add(account + count + pod, account, `request-${count}`);
        // The retry either races the request, or follows it late enough for a server to have changed.
        const first = send(0);
        const pause = first.then(() => sleep(REQUEST_INTERVAL_MS));
        const answers = await Promise.all([first, count % 2 === 0 ? send(1) : pause.then(() => send(1))]);
        expect(answers).toEqual([`${count}`, `${count}`]);
        counts[account] = count;
        await pause;
      }
    };
    const everyAccountAdvances = async (): Promise<void> => {
      const before = [...counts];
      await expect.poll(() => counts.every((count, account) => count > before[account]!)).toBe(true);
    };
    const deploy = async (): Promise<void> => {
      await everyAccountAdvances();
      for (const id of SERVERS) {
        await shop.program(id).kill(id === 'b' ? 'SIGTERM' : 'SIGKILL');
        await shop.start(id);
        await everyAccountAdvances();
      }
    };
    await Promise.all([...ports.map((_, account) => sendRequests(account)), deploy().finally(() => (isDeploying = false))]);

    for (const [account, count] of counts.entries()) {
      expect(await add(account, account, 'request-1')).toBe('1');
      expect(await add(account, account, 'last')).toBe(`${count + 1}`);
    }
    expect(shop.output).not.toMatch(/cannot be decrypted|permissions violation/i);
  },
);
