import { transportSuite } from '@synod/core/testing';
import { expect, test, vi } from 'vitest';
import { broadcastBugs } from './broadcast-bugs.js';
import { brokenRules } from './broken-rules.js';
import { type Fault, faultyNetwork } from './faulty-network.js';
import { frameBugs } from './frame-bugs.js';
import { lifecycleBugs } from './lifecycle-bugs.js';
import { memberBugs } from './member-bugs.js';

/** Returns the titles of the conformance cases that fail for a transport with this fault. */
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

// Most bugs are detected by a timeout, so the tests wait concurrently.
vi.setConfig({ maxConcurrency: 10 });

test('a correct transport passes every case', async () => {
  expect(await brokenBy(() => ({}), [])).toEqual([]);
});

test.concurrent.each([...broadcastBugs, ...frameBugs, ...lifecycleBugs, ...memberBugs])(
  'a transport that %s is detected',
  async (_, fault, cases) => {
    expect(await brokenBy(fault, cases)).toEqual(cases);
  },
);
