import { DnsResolver } from '@synod/core/transport';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** A resolver that leaves lookups of names that start with `silent` pending, until `giveUp` fails the oldest. */
const setting = () => {
  const asked: string[] = [];
  const waiting: (() => void)[] = [];
  const names = new DnsResolver((host) => {
    asked.push(host);
    return host.startsWith('silent')
      ? new Promise((_, reject) => waiting.push(() => reject(Object.assign(new Error(host), { code: 'EAI_AGAIN' }))))
      : Promise.resolve(['10.0.0.1']);
  });
  return { asked, names, giveUp: () => waiting.shift()?.() };
};

test('concurrent lookups of a name share one result', async () => {
  const { asked, names, giveUp } = setting();
  const both = [names.addresses('silent'), names.addresses('silent')].map((answer) => answer.catch((error: Error) => error.message));
  giveUp();
  expect(await Promise.all(both)).toEqual(['silent', 'silent']);
  expect(asked).toEqual(['silent']);
});

test('names whose last lookup was slow are looked up one at a time, and do not delay other names', async () => {
  const { asked, names, giveUp } = setting();
  const first = [names.addresses('silent-1'), names.addresses('silent-2')].map((answer) => answer.catch(() => {}));
  await vi.advanceTimersByTimeAsync(1_000);
  giveUp();
  giveUp();
  await Promise.all(first);
  asked.length = 0;
  const second = [names.addresses('silent-1'), names.addresses('silent-2')].map((answer) => answer.catch(() => {}));
  expect(await names.addresses('prompt')).toEqual(['10.0.0.1']);
  expect(asked).toEqual(['prompt', 'silent-1']);
  giveUp();
  await second[0];
  await vi.advanceTimersByTimeAsync(0);
  expect(asked).toEqual(['prompt', 'silent-1', 'silent-2']);
  giveUp();
  await second[1];
});
