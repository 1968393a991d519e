import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { MemoryStorage, memoryStorage } from '@synod/core';
import { DATA_DIRECTORY, SECRETS } from '@synod/core/internal';
import { ClusterSecret } from '@synod/core/internal/text';
import { ContainerModule } from 'inversify';
import { expect, test } from 'vitest';
import { counters } from '../../support/counters.js';
import { directory } from '../../support/machine.js';
import { VirtualCluster } from '../../support/virtual-cluster.js';

type Values = readonly [secret: string, alternate?: string];

/** Three nodes that start with `initial`. With a `folder`, each has a data directory in it. */
const open = (initial: Values, folder?: string) => {
  const cluster = new VirtualCluster();
  const running = new Map<string, { values: Values; secret: ClusterSecret; storage: MemoryStorage }>();
  const optionsOf = (id: string, values: Values) => {
    const own = folder && join(folder, id);
    if (own !== undefined) mkdirSync(own, { recursive: true });
    const storage = running.get(id)?.storage ?? Object.assign(new MemoryStorage(), { [DATA_DIRECTORY]: own });
    const secret = new ClusterSecret(...values);
    running.set(id, { values, secret, storage });
    return {
      parts: [counters, memoryStorage(storage), new ContainerModule(({ bind }) => void bind(SECRETS).toConstantValue(() => [secret]))],
    };
  };
  const start = (ids: string, values: Values): void => {
    for (const id of ids) cluster.start(id, optionsOf(id, values));
    cluster.run(12_000);
  };
  const restart = (ids: string, values: Values): void => {
    for (const id of ids) {
      cluster.stop(id);
      start(id, values);
    }
  };
  const acceptedBy = (id: string) => running.get(id)!.values.filter((_, index) => running.get(id)!.secret.accepts(index));
  start('abc', initial);
  return { cluster, start, restart, acceptedBy };
};

test('a node keeps accepting a new secret that it alone has, and an old one until a majority has dropped it', () => {
  const { cluster, restart, acceptedBy } = open(['old']);
  restart('c', ['old', 'new']);
  expect(acceptedBy('c')).toEqual(['old', 'new']);
  restart('ab', ['old', 'new']);
  restart('abc', ['new', 'old']);
  restart('a', ['new']);
  expect(acceptedBy('c')).toEqual(['new', 'old']);
  restart('b', ['new']);
  expect(acceptedBy('c')).toEqual(['new']);
  expect(cluster.log.filter((line) => line.includes('majority of the members has dropped'))).toHaveLength(1);
});

test.each<[Values, string[]]>([
  [['old', 'new'], ['new']],
  [['old'], []],
])('a node that was down during a rotation, and returns with %j, accepts %j', async (values, accepted) => {
  const { cluster, start, restart, acceptedBy } = open(['old', 'new'], await directory());
  cluster.stop('c');
  restart('ab', ['new']);
  restart('ab', ['new']);
  start('c', values);
  expect(acceptedBy('c')).toEqual(accepted);
  // The revocation does not wait for the other nodes again.
  cluster.stop('a', 'b');
  restart('c', values);
  expect(acceptedBy('c')).toEqual(accepted);
});

test('a rotation that was abandoned can be repeated with the same secret', async () => {
  const { restart, acceptedBy } = open(['old', 'new'], await directory());
  restart('abc', ['old']);
  restart('abc', ['old', 'new']);
  for (const id of 'abc') expect(acceptedBy(id)).toEqual(['old', 'new']);
});
