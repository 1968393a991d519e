import { once } from 'node:events';
import { connect, createSecureServer } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { NEVER } from 'rxjs';
import { expect, onTestFinished, test, vi } from 'vitest';
import { workOf } from '../../packages/run/src/served.js';
import { authority } from '../support/certificates.js';

test('an HTTP/2 server finishes its requests while it closes', async () => {
  const trusted = await authority();
  const { certificate, key } = await trusted.issue('localhost', 'server');
  const server = createSecureServer({ cert: certificate, key }).listen(0, '127.0.0.1');
  const [work] = workOf(server);
  await work!.ready();
  const session = connect(`https://127.0.0.1:${(server.address() as AddressInfo).port}`, { ca: trusted.certificate });
  onTestFinished(() => session.destroy());
  const reply = text(session.request());
  const [, response] = await once(server, 'request');

  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  onTestFinished(() => void vi.useRealTimers());
  const closed = work!.close();
  await expect.poll(() => server.listening).toBe(false);
  vi.advanceTimersByTime(1_000);
  response.end('finished');
  expect(await reply).toBe('finished');
  session.close();
  await closed;
});

test('an RxJS Subscription is unsubscribed', async () => {
  const subscription = NEVER.subscribe();
  const [work] = workOf([subscription]);
  expect(subscription.closed).toBe(false);
  await work!.close();
  expect(subscription.closed).toBe(true);
});

test('a job or singleton is stopped', async () => {
  const stop = vi.fn(async () => {});
  const [work] = workOf([{ stop }]);
  await work!.close();
  expect(stop).toHaveBeenCalledOnce();
});

test.each([
  [[() => {}, [undefined, 8080]], 'returned a value of type number as element [1][1], which'],
  [[Promise.resolve()], 'returned an instance of Promise as element [0], which'],
  [null, 'returned null, which'],
  [{ stop: () => {}, stop$: () => NEVER }, 'returned the node, which'],
])('a result that cannot be closed is named: %#', (served, message) => {
  expect(() => workOf(served)).toThrow(message);
});
