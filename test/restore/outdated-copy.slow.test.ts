import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { colocated, group, initialMembers, memoryTransport, multiPaxos, type Part, restoreNode } from '@synod/core';
import { fileCopy, fileStorage } from '@synod/storage-file';
import { expect, onTestFinished, test, vi } from 'vitest';
import { deploymentIn } from '../../packages/run/src/node-settings.js';
import { restoreProgramIfRequested } from '../../packages/run/src/restore-program.js';
import { fastPaxos } from '../simulator/src/fixed-limit-fast-paxos.js';
import { counter } from '../support/counters.js';
import { directory } from '../support/machine.js';
import { RealTimeNodes } from '../support/real-time-nodes.js';
import { LONG_DEADLINE } from '../support/single-node.js';

const countersOf = (name: string, protocol = multiPaxos(), ...parts: Part[]) => group(name, protocol, counter, ...parts);

/** Runs a cluster, and copies c to `early-c` before it restarts. The nodes in `absent` stop before that restart. */
const setUp = async (groups: readonly ReturnType<typeof countersOf>[], ids = ['a', 'b', 'c'], absent: readonly string[] = []) => {
  const place = await directory();
  const parts = (self: string, network: Parameters<typeof memoryTransport>[0]) => [
    memoryTransport(network),
    fileStorage({ directory: join(place, self) }),
    ...groups,
  ];
  const nodes = new RealTimeNodes({ name: 'shop', ids, parts });
  const add = () => Promise.all(groups.map((each) => nodes.node('c').of(each).submit({ add: 1 }, LONG_DEADLINE)));
  /** Waits until the acceptors of c are voters, so that a majority has their epochs on record. */
  const isAdmitted = () => expect(Object.values(nodes.node('c').status().groups).map(({ admitted }) => admitted)).not.toContain(false);
  await nodes.startAll();
  await add();
  await vi.waitFor(isAdmitted, { timeout: 30_000 });
  await nodes.stop('c', ...absent);
  cpSync(join(place, 'c'), join(place, 'early-c'), { recursive: true });
  // Without a, only b can admit c, and so has its new epoch on record.
  await nodes.stop('a');
  await nodes.start('c');
  await vi.waitFor(isAdmitted, { timeout: 30_000 });
  await nodes.start('a');
  await add();
  await nodes.stopAll();
  let restores = 0;
  const reportsOf = async (...names: readonly string[]) => {
    const copies = names.map((name) => fileCopy({ directory: join(place, name) }));
    const target = fileStorage({ directory: join(place, `new-${++restores}`) });
    return [
      ...(
        await restoreNode({ self: 'c', name: 'shop-2', cluster: colocated(ids), confirm: () => true }, copies, target, ...groups)
      ).groups.values(),
    ];
  };
  return { place, reportsOf, outdatedCopies: [{ label: join(place, 'early-c'), node: 'c' }] };
};

test.each([
  ['Multi-Paxos', multiPaxos()],
  ['Fast Paxos', fastPaxos()],
])('the report names an outdated copy only if the majority depends on it, with %s', async (_, protocol) => {
  const { reportsOf, outdatedCopies } = await setUp([countersOf('counters', protocol)]);
  expect(await reportsOf('b', 'early-c')).toMatchObject([{ isQuorum: true, outdatedCopies }]);
  expect(await reportsOf('early-c', 'b')).toMatchObject([{ isQuorum: true, outdatedCopies }]);
  for (const names of [
    ['b', 'c'],
    ['a', 'b', 'early-c'],
    ['b', 'early-c', 'c'],
    ['early-c', 'c'],
  ])
    expect((await reportsOf(...names))[0]).not.toHaveProperty('outdatedCopies');
});

test('a copy that the records of one group prove to be outdated is outdated in the other groups too', async () => {
  const groups = [
    countersOf('one', multiPaxos(), initialMembers(['a', 'b', 'c'])),
    countersOf('two', multiPaxos(), initialMembers(['c', 'd', 'e'])),
  ];
  const { reportsOf, outdatedCopies } = await setUp(groups, ['a', 'b', 'c', 'd', 'e'], ['d']);
  const [one, two] = await reportsOf('a', 'b', 'early-c', 'd');
  expect([one?.outdatedCopies, two?.outdatedCopies]).toEqual([undefined, outdatedCopies]);
});

test('SYNOD_RESTORE names an outdated copy, and needs the confirmation', async () => {
  const counters = countersOf('counters');
  const { place } = await setUp([counters]);
  const log = vi.spyOn(console, 'log').mockReturnValue();
  onTestFinished(() => log.mockRestore());
  const restore = (variables = {}) => {
    const SYNOD_RESTORE = ['b', 'early-c'].map((name) => join(place, name)).join();
    const env = {
      SYNOD_CLUSTER: 'shop-2',
      SYNOD_NODE: 'a',
      SYNOD_PEERS: 'a,b,c',
      SYNOD_DATA: join(place, 'new'),
      SYNOD_RESTORE,
      ...variables,
    };
    return restoreProgramIfRequested(deploymentIn(env), env, [counters]);
  };
  await expect(restore()).rejects.toThrow('SYNOD_RESTORE_CONFIRM is not set');
  expect(log.mock.calls.join()).toMatch(
    /needs a confirmation\. It would contain:.*early-c is an outdated copy of node c.*POSSIBLY MISSING/,
  );
  expect(await restore({ SYNOD_RESTORE_CONFIRM: 'shop-2' })).toBe(true);
});
