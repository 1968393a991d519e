import { expect, test } from 'vitest';
import { directory } from '../support/machine.js';
import { Cluster } from './cluster.js';
import { ALL_COMBINATIONS, pairsOf, ROWS, type Row, refusalOf, titleOf } from './rows.js';
import { SUITE } from './suite.js';

const clusterOf = async (row: Row): Promise<Cluster> => new Cluster(row, await directory());

const titled = (rows: readonly Row[]) => rows.map((row) => [titleOf(row), row] as const);

test('the rows cover every pair of values that can run', () => {
  const covered = new Set(ROWS.flatMap(pairsOf));
  const possible = new Set(ALL_COMBINATIONS.filter((row) => refusalOf(row) === undefined).flatMap(pairsOf));
  expect([...possible].filter((pair) => !covered.has(pair))).toEqual([]);
});

test.each(titled(ROWS))('the whole node API works with %s', async (_, row) => {
  const cluster = await clusterOf(row);
  await cluster.startAll();
  for (const [name, step] of Object.entries(SUITE))
    await step(cluster).catch((cause: unknown) => {
      const logs = [...cluster.observed].flatMap(([node, { log }]) => log.slice(-4).map((line) => `${node}: ${line}`));
      throw new Error([`step "${name}" failed. The last lines of the logs:`, ...logs].join('\n'), { cause });
    });
});

test('every other combination is refused at startup, with the remedy', async () => {
  const refused = ALL_COMBINATIONS.filter((row) => refusalOf(row) !== undefined && row.groups === 'one' && row.nodes === 3);
  for (const row of refused)
    await expect((await clusterOf(row)).start('a'), titleOf(row)).rejects.toMatchObject({
      code: 'BAD_STATE_MACHINE',
      message: expect.stringContaining(refusalOf(row) as string),
    });
});
