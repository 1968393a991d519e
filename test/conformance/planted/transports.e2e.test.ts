import { transportSuite } from '@synod/core/testing';
import { expect, test, vi } from 'vitest';
import { broadcastBugs } from './broadcast-bugs.js';
import { brokenRules } from './broken-rules.js';
import { type Fault, faultyNetwork } from './faulty-network.js';
import { frameBugs } from './frame-bugs.js';
import { lifecycleBugs } from './lifecycle-bugs.js';
import { memberBugs } from './member-bugs.js';

/** The rules that a transport breaks, by the cases that find it out. */
const brokenBy = (fault: Fault, expected: readonly string[]): Promise<string[]> =>
  brokenRules(
    (runner, patience) =>
      transportSuite(runner, {
        name: 'on trial',
        capabilities: { clients: true },
        broker: true,
        reaches: true,
        broadcasts: true,
        patience,
        create: (setting) => faultyNetwork(setting, fault),
      }),
    expected,
  );

// Most of what they take is the patience of the cases that find them out.
vi.setConfig({ maxConcurrency: 10 });

test('a transport that keeps the rules breaks none', async () => {
  expect(await brokenBy(() => ({}), [])).toEqual([]);
});

test.concurrent.each([...broadcastBugs, ...frameBugs, ...lifecycleBugs, ...memberBugs])(
  'a transport that %s is detected',
  async (_, fault, cases) => {
    expect(await brokenBy(fault, cases)).toEqual(cases);
  },
);
