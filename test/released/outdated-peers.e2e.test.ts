import * as current from '@synod/core';
import { describe, expect, test } from 'vitest';
import { byTier } from '../support/tier.js';
import { VirtualCluster } from '../support/virtual-cluster.js';
import { ReleasedBuild } from './released-build.js';
import { LAST_RELEASE } from './releases.js';

const programOf = ({ replicated, createNode }: typeof current) => ({
  parts: [
    replicated({
      name: 'counter',
      initial: { total: 0 },
      commands: { add: (value, by: number) => (value.total += by) },
      reads: { total: (value) => value.total },
    }),
  ],
  createNode,
});
const programOfRelease = async (commit: string) =>
  programOf(await import(ReleasedBuild.of(commit).url('packages/core/dist/index.js').href));
const CURRENT = programOf(current);
const MINUTE_MS = 60_000;

/** Returns the nodes that have been reported since the last call, once for each report. */
const takeReported = (cluster: VirtualCluster): string[] =>
  cluster
    .run(MINUTE_MS)
    .log.splice(0)
    .flatMap((line) => /node (\S+) runs a release of Synod before 0\.13.* to 0\.13 first, or stop all nodes/.exec(line)?.[1] ?? [])
    .sort();

/** CI builds 0.11 for its data anyway. */
const OUTDATED = [
  ['0.11', '43ee0f5f'],
  ['0.12', 'ad6dedc4'],
  ['0.8', '935859d5'],
  ['0.5', '10b70c20'],
  ['0.4', 'd4863737'],
  ['0.3', '3ac3ade5'],
] as const;

describe.each(OUTDATED.slice(0, byTier(1, OUTDATED.length)))('in a cluster of %s', (_, commit) => {
  test('an upgraded member reports each other member once, and none after all are upgraded', async () => {
    const cluster = new VirtualCluster().startAll(undefined, await programOfRelease(commit));
    cluster.restart('a', CURRENT);
    expect(takeReported(cluster)).toEqual(['b', 'c']);
    cluster.stop('a', 'b', 'c').startAll(undefined, CURRENT);
    expect(takeReported(cluster)).toEqual([]);
  });

  test('an upgraded client reports the members', async () => {
    const cluster = new VirtualCluster().startAll(undefined, await programOfRelease(commit));
    cluster.start('web', CURRENT);
    expect(takeReported(cluster)).toEqual(['a', 'b', 'c']);
  });

  test('upgraded members report a client that was left out', async () => {
    const outdated = await programOfRelease(commit);
    const cluster = new VirtualCluster().startAll(undefined, outdated);
    cluster.stop('a', 'b', 'c').startAll(undefined, CURRENT).start('web', outdated);
    expect(new Set(takeReported(cluster))).toEqual(new Set(['web']));
  });
});

test('members, clients and joining nodes of the last release and of this one report nothing', async () => {
  const last = await programOfRelease(LAST_RELEASE);
  const cluster = new VirtualCluster().startAll(undefined, last);
  cluster.restart('a', CURRENT);
  for (const [name, program] of Object.entries({ last, current: CURRENT })) {
    cluster.start(`${name}-web`, program);
    cluster.start(`${name}-joiner`, { ...program, joins: true });
  }
  expect(takeReported(cluster)).toEqual([]);
});
