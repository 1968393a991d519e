import { setTimeout as sleep } from 'node:timers/promises';
import { expect } from 'vitest';
import { freePorts } from '../support/machine.js';
import type { SecuredDeployment } from './secured-deployment.js';
import { CLIENT } from './secured-transports.js';

const PODS = 6;
const ACCOUNTS = 3;
const REQUEST_INTERVAL_MS = 600;
const REQUESTS_PER_STEP = 8;

/**
 * Scales the deployment's client to six processes with one identity. Beside each step, sends requests, each through two of the processes. None
 * may fail, be lost or run twice.
 */
export const besideRetries = async (shop: SecuredDeployment, steps: readonly (() => Promise<unknown>)[]): Promise<void> => {
  const addedPorts = await freePorts(PODS - 1);
  const added = addedPorts.map((port) => shop.spawn(CLIENT, { PORT: String(port) }));
  await Promise.all(added.map((pod) => pod.prints('has started')));
  const ports = [shop.processes.clientPort(CLIENT), ...addedPorts];
  const add = async (account: number, request: number, attempt: number): Promise<string> => {
    const url = `http://127.0.0.1:${ports[(2 * account + request + attempt) % PODS]}/account-${account}/add`;
    return (await fetch(url, { method: 'POST', headers: { 'Idempotency-Key': `request-${request}` } })).text();
  };
  const sendRequests = async (account: number, from: number): Promise<void> => {
    for (let request = from; request < from + REQUESTS_PER_STEP; request++) {
      // The retry either races the request, or follows it late enough for a server to have changed.
      const [first, retry] = [add(account, request, 0), () => add(account, request, 1)];
      const pause = first.then(() => sleep(REQUEST_INTERVAL_MS));
      expect(await Promise.all([first, request % 2 === 0 ? retry() : pause.then(retry)])).toEqual([`${request}`, `${request}`]);
      await pause;
    }
  };
  const accounts = Array.from({ length: ACCOUNTS }, (_, account) => account);
  for (const account of accounts) expect(await add(account, 1, 0)).toBe('1');
  let next = 2;
  for (const step of steps) {
    await Promise.all([step(), ...accounts.map((account) => sendRequests(account, next))]);
    next += REQUESTS_PER_STEP;
  }
  for (const account of accounts) expect([await add(account, 1, 1), await add(account, next, 0)]).toEqual(['1', `${next}`]);
  await Promise.all(added.map((pod) => pod.kill()));
};
