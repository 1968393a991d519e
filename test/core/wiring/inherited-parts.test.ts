import { counts, decorate, majority, quorums, replicated } from '@synod/core';
import { election, plugin } from '@synod/core/multi-paxos';
import { ContainerModule } from 'inversify';
import { expect, test } from 'vitest';
import { withInheritedParts } from '../../../packages/core/src/wiring/inherited-parts.js';
import { VirtualCluster } from '../../support/virtual-cluster.js';

const started = new Set<string>();
const pluginNamed = (name: string, ...parts: ContainerModule[]) =>
  plugin({ name, roles: { learner: { start: () => void started.add(name) } } }, ...parts);
const partNamed = (name: string) => new ContainerModule(() => void started.add(name));

const first = replicated(
  { initial: { taken: 0 }, commands: { take: (value) => ++value.taken } },
  pluginNamed(
    'site/1',
    election(() => ['c']),
  ),
  quorums(counts({ phase1: 3, phase2: 2 })),
  partNamed('custom'),
);
const reshaped = (options: { readonly inheritParts?: boolean }, ...parts: ContainerModule[]) =>
  replicated(
    {
      version: 2,
      before: first,
      migrate: (old) => ({ halls: [old.taken] }),
      commands: { take: (value) => value.halls.push(1) },
      ...options,
    },
    ...parts,
  );

/** Runs a new cluster, and returns its leader and the parts that have run. */
const effectsOf = (value: ContainerModule) => {
  started.clear();
  const cluster = new VirtualCluster({ parts: [value] }).startAll().run(10_000);
  return { leader: cluster.leader(), started: [...started].sort() };
};

test('a reshaped version keeps the plug-ins, quorums and election through a rolling restart', async () => {
  const second = reshaped({});
  const cluster = new VirtualCluster({ parts: [first] }).startAll();
  await cluster.settle(cluster.node('a').of(first).take());
  started.clear();
  for (const id of ['a', 'b', 'c']) cluster.run(3000).restart(id, { parts: [second] });
  expect(await cluster.settle(cluster.run(20_000).node('a').of(second).take())).toBe(2);
  expect([cluster.leader(), [...started].sort()]).toEqual(['c', ['custom', 'site/1']]);
});

test.each([
  ['another plug-in', [pluginNamed('audit/1')], 'c', ['audit/1', 'custom', 'site/1']],
  ['an election, which replaces that of the plug-in', [election(() => ['b'])], 'b', ['custom', 'site/1']],
  [
    'a newer version of the plug-in',
    [
      pluginNamed(
        'site/2',
        election(() => ['b']),
      ),
    ],
    'b',
    ['custom', 'site/2'],
  ],
  ['quorums', [quorums(majority)], 'c', ['custom', 'site/1']],
])('a version with %s keeps the parts of other kinds, and passes them on', (_, parts, leader, names) => {
  expect(effectsOf(reshaped({}, ...parts).next({}))).toEqual({ leader, started: names });
});

test('decorators and repeated modules replace only their own kind', () => {
  const decoratorNamed = (role: string, name: string) =>
    decorate(role, (actor) => {
      started.add(name);
      return actor;
    });
  const [audit, services] = [partNamed('audit'), new ContainerModule(() => {})];
  const commands = { take: () => 1 };
  const before = replicated({ initial: {}, commands }, audit, services, decoratorNamed('leader', 'old'), decoratorNamed('learner', 'tap'));
  const startedWith = (...parts: ContainerModule[]) =>
    effectsOf(replicated({ version: 2, before, migrate: (old) => old, commands }, ...parts)).started;
  expect(startedWith(decoratorNamed('leader', 'new'))).toEqual(['audit', 'new', 'tap']);
  expect(startedWith(services)).toEqual(['audit', 'old', 'tap']);
});

test('a version with another custom module must say whether it keeps the earlier one', () => {
  expect(() => reshaped({}, partNamed('other'))).toThrow('Set inheritParts: true');
  expect(effectsOf(reshaped({ inheritParts: true }, partNamed('other'))).started).toEqual(['custom', 'other', 'site/1']);
});

test('a module that moves into a plug-in is loaded once', () => {
  const module = new ContainerModule(() => {});
  const wrapped = pluginNamed('audit/1', module);
  expect(withInheritedParts([module], [wrapped])).toEqual([wrapped]);
});

test('a version with inheritParts: false has only its own parts', () => {
  expect(
    effectsOf(
      reshaped(
        { inheritParts: false },
        election(() => ['a']),
      ),
    ),
  ).toEqual({ leader: 'a', started: [] });
  expect(() => reshaped({ inheritParts: 'no' as never })).toThrow('inheritParts is string');
});

test('a group that was formed without the inherited quorums refuses them, and names the option', () => {
  const cluster = new VirtualCluster({ parts: [reshaped({ inheritParts: false })] }).startAll();
  expect(() => cluster.restart('a', { parts: [reshaped({})] })).toThrow('set inheritParts: false');
});

test('a reshaped version keeps the retention of idempotency keys', async () => {
  const commands = { add: (value: { n: number }) => ++value.n };
  const before = replicated({ initial: { n: 0 }, commands, idempotencyRetention: 1000 });
  const value = replicated({ version: 2, before, migrate: (old) => old, commands });
  const cluster = new VirtualCluster({ parts: [value] }).startAll().run(5000);
  const add = () => cluster.settle(cluster.node('a').of(value).add(undefined, { idempotencyKey: 'once' }));
  expect([await add(), await add()]).toEqual([1, 1]);
  cluster.run(10_000);
  expect(await add()).toBe(2);
});
