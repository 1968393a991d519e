import { setTimeout as sleep } from 'node:timers/promises';
import { expect } from 'vitest';
import { freePorts } from '../support/machine.js';
import type { SecuredDeployment } from './secured-deployment.js';
import { CLIENT } from './secured-transports.js';

const PODS = 6;
const ACCOUNTS = 3;
const REQUEST_INTERVAL_MS = 600;

/**
 * Scales the deployment's client to six processes with one identity. Until `work` has ended, sends each request through two of them. None may
 * fail, be lost or run twice.
 */
export const whileRetrying = async (shop: SecuredDeployment, work: () => Promise<void>): Promise<void> => {
  const addedPorts = await freePorts(PODS - 1);
  const added = addedPorts.map((port) => shop.spawn(CLIENT, { PORT: String(port) }));
  await Promise.all(added.map((pod) => pod.prints('has started')));
  const ports = [shop.processes.clientPort(CLIENT), ...addedPorts];
  const add = async (account: number, request: number, attempt: number): Promise<string> => {
    const url = `http://127.0.0.1:${ports[(2 * account + request + attempt) % PODS]}/account-${account}/add`;
    return (await fetch(url, { method: 'POST', headers: { 'Idempotency-Key': `request-${request}` } })).text();
  };
  let isWorking = true;
  const sendRequests = async (account: number): Promise<void> => {
    let request = 2;
    for (; isWorking; request++) {
      // The retry either races the request, or follows it late enough for a server to have changed.
      const [first, retry] = [add(account, request, 0), () => add(account, request, 1)];
      const pause = first.then(() => sleep(REQUEST_INTERVAL_MS));
      expect(await Promise.all([first, request % 2 === 0 ? retry() : pause.then(retry)])).toEqual([`${request}`, `${request}`]);
      await pause;
    }
    expect(await add(account, 1, 1)).toBe('1');
    expect(await add(account, request, 0)).toBe(`${request}`);
  };
  const accounts = Array.from({ length: ACCOUNTS }, (_, account) => account);
  for (const account of accounts) expect(await add(account, 1, 0)).toBe('1');
  await Promise.all([...accounts.map(sendRequests), work().finally(() => (isWorking = false))]);
  await Promise.all(added.map((pod) => pod.kill()));
};
