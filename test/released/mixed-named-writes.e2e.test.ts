import * as core from '@synod/core';
import * as sqlite from '@synod/sqlite';
import { expect, test } from 'vitest';
import { VirtualCluster } from '../support/virtual-cluster.js';
import { LONG_DEADLINE, type Packages } from './data-set.js';
import { type NamedClient, namedRowsOf, namedShopOf } from './named-writes-data.js';
import { ReleasedBuild } from './released-build.js';

type Release = Pick<Packages, 'core' | 'sqlite'>;

const build = ReleasedBuild.of('be8dbbf7a');
const released: Release = {
  core: await import(build.url('packages/core/dist/index.js').href),
  sqlite: await import(build.url('packages/sqlite/dist/index.js').href),
};

const programOf = (release: Release, format: number) => {
  const [, named] = namedShopOf(release, undefined, { format });
  const shop = release.sqlite.sqliteDatabase({ from: named });
  return { named, shop, options: { parts: [shop], createNode: release.core.createNode } };
};

test.each([9, 10])('a database with named writes in log format %i serves throughout an upgrade from 0.13', async (format) => {
  const [before, after] = [programOf(released, format), programOf({ core, sqlite }, format)];
  const cluster = new VirtualCluster().startAll(undefined, before.options).autoAdvance();
  cluster.runUntil(() => cluster.node('c').status().groups.shop?.version === 2);
  const bookOnC = (seat: string) => (cluster.node('c').of(before.named) as NamedClient).book(seat, LONG_DEADLINE);
  await bookOnC('1A');

  for (const [i, id] of ['a', 'b'].entries()) {
    const db = cluster.restart(id, after.options).of(after.shop);
    await db.execute('INSERT INTO seats (seat) VALUES (?)', [`${i + 2}A`], LONG_DEADLINE);
    await bookOnC(`${i + 2}B`);
  }
  // After a restart, a replica of 0.13 answers no linearizable read until its peers have reported or refused their checksums.
  const rows = await namedRowsOf(cluster.restart('c', before.options).of(before.shop));
  expect(rows).toHaveLength(5);
  await expect(cluster.node('a').of(after.shop.group).submit(['book', '4A'])).rejects.toThrow('no longer accepted');

  cluster.restart('c', after.options);
  for (const id of cluster.running) expect(await namedRowsOf(cluster.node(id).of(after.shop))).toEqual(rows);
  expect(cluster.log.filter((line) => /unknown|malformed|differ|withheld/.test(line))).toEqual([]);
});
