import { type TestRunner, type TransportUnderTest, transportSuite } from '@synod/core/testing';
import { filter, map, merge, skip } from 'rxjs';
import { expect, test, vi } from 'vitest';
import { broadcastBugs } from './broadcast-bugs.js';
import { brokenRules } from './broken-rules.js';
import { type Fault, faultyNetwork } from './faulty-network.js';
import { frameBugs } from './frame-bugs.js';
import { lifecycleBugs } from './lifecycle-bugs.js';
import { memberBugs } from './member-bugs.js';
import { singleCaseBugs } from './single-case-bugs.js';

const subjectWith = (fault: Fault, timeout: number): TransportUnderTest => ({
  name: 'on trial',
  capabilities: { clients: true },
  broker: true,
  reaches: true,
  broadcasts: true,
  timeout,
  create: (setting) => faultyNetwork(setting, fault),
});

/** Returns the bodies of all conformance cases, including those for peer reports and garbage, by title. */
const casesFor = (fault: Fault): Map<string, () => Promise<void>> => {
  const cases = new Map<string, () => Promise<void>>();
  const runner: TestRunner = { describe: (_, body) => body(), it: (name, body) => cases.set(name, body) };
  transportSuite(runner, { ...subjectWith(fault, 3_000), capabilities: { clients: true, tellsPeers: true }, strangers: true });
  return cases;
};

/** Returns the titles of the conformance cases that fail for a transport with this fault. */
const brokenBy = (fault: Fault, expected: readonly string[]): Promise<string[]> =>
  brokenRules((runner, timeout) => transportSuite(runner, subjectWith(fault, timeout)), expected);

const bugs = [...broadcastBugs, ...frameBugs, ...lifecycleBugs, ...memberBugs];

// Most bugs are detected by a timeout, so the tests wait concurrently.
vi.setConfig({ maxConcurrency: 10 });

test('a correct transport passes every case', async () => {
  expect(await brokenBy(() => ({}), [])).toEqual([]);
});

test('a transport may report the drops of its bounded queue after it has reported the outage', async () => {
  const dropped = { status: 'dropped', node: 'b', count: 7, reason: 'queue full' } as const;
  const reportsLate: Fault = (sound, _, { broker }) => ({
    status$: merge(
      sound.status$,
      broker.pipe(
        skip(1),
        filter(Boolean),
        map(() => dropped),
      ),
    ),
    send: (node, frame) => !broker.value || sound.send(node, frame),
  });
  await expect(casesFor(reportsLate).get('keeps a bounded queue while its broker hangs')?.()).resolves.toBeUndefined();
});

test.concurrent.each(bugs)('a transport that %s is detected', async (_, fault, cases) => {
  expect(await brokenBy(fault, cases)).toEqual(cases);
});

test.concurrent.each(singleCaseBugs)('a transport that %s is detected', async (_, fault, title, message) => {
  await expect(casesFor(fault).get(title)?.()).rejects.toThrow(message);
});

test('every case detects a planted bug', () => {
  const detecting = [...bugs.flatMap(([, , cases]) => cases), ...singleCaseBugs.map(([, , title]) => title)];
  expect([...casesFor(() => ({})).keys()].filter((title) => !detecting.includes(title))).toEqual([]);
});
