import {
  ConfigurationError,
  colocated,
  createNode,
  group,
  LOGGER,
  MemoryNetwork,
  memoryStorage,
  memoryTransport,
  multiPaxos,
  silentLogger,
  state,
} from '@synod/core';
import { ContainerModule } from 'inversify';
import { expect, test } from 'vitest';
import { hash32 } from '../../../packages/core/src/encoding/hash32.js';
import { numbersOf } from '../../../packages/core/src/transport/group-wire-ids.js';
import { follow } from '../../support/follow.js';

const SAME = ['tenant-97018', 'tenant-180400'];

test('a node with two groups that have the same number does not start, and names both', () => {
  const counter = (name: string) =>
    group(name, multiPaxos(), state({ initial: { sum: 0 }, apply: ({ sum }, by: number) => sum + by, read: ({ sum }) => sum }));
  const quiet = new ContainerModule(({ bind }) => void bind(LOGGER).toConstantValue(silentLogger));
  const node = createNode(
    { self: 'a', cluster: colocated(['a']) },
    memoryTransport(new MemoryNetwork()),
    memoryStorage(),
    quiet,
    ...SAME.map(counter),
  );
  const { error } = follow(node.start$());
  expect(error).toBeInstanceOf(ConfigurationError);
  expect(error).toMatchObject({
    code: 'SAME_GROUP_NUMBER',
    message: expect.stringContaining(SAME.map((name) => `"${name}"`).join(' and ')),
  });
});

test('the wire ids of later message kinds never collide, and do not depend on the order of the groups', () => {
  const versions = [1, 2, 3, 4];
  const groups = Array.from({ length: 4_290 }, (_, i) => ({ name: `account-${i}`, fingerprint: 'multi-paxos/2', versions }));
  const numbers = numbersOf(groups);
  const all = [...numbers.values()].flatMap(({ id, later }) => [id, ...later.values()]);
  expect(new Set(all).size).toBe(5 * groups.length);
  const plain = groups.flatMap(({ name, fingerprint }) =>
    ['', ' later', ' later 2', ' later 3', ' later 4'].map((suffix) => hash32(`${name} ${fingerprint}${suffix}`)),
  );
  expect(new Set(plain).size).toBeLessThan(all.length);
  expect(numbersOf(groups.toReversed())).toEqual(numbers);
});
