import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { RunningNode } from '@synod/core';
import { expect, test } from 'vitest';
import { nodesOf } from '../../packages/playground/src/regions/comparison-input.js';
import { directory, freePorts } from '../support/machine.js';
import { runningNatsServer } from '../support/nats-server.js';
import { REGION_PROGRAMS, ZONES } from './region-programs.js';

const FOLDER = fileURLToPath(new URL('../dist/regions', import.meta.url));
const nodes = nodesOf(ZONES);

/** With what a user changes, who has other hosts and directories. */
const replaced = (program: string, changes: Readonly<Record<string, string>>): string =>
  Object.entries(changes).reduce((text, [found, instead]) => {
    expect(text).toContain(found);
    return text.replaceAll(found, instead);
  }, program);

test.each(REGION_PROGRAMS)('the program for $title runs at each place, and counts', async ({ title, choice, program }) => {
  await mkdir(FOLDER, { recursive: true });
  const place = await directory();
  const ports = await freePorts(nodes.length);
  const server = choice.protocol === 'speculativePaxos' ? await runningNatsServer() : undefined;
  const hosts = nodes.map((node, i) =>
    server === undefined ? [`${node}.example.org:7101`, `127.0.0.1:${ports[i]}`] : [`nats://${node}.example.org:4222`, server.url],
  );
  const start = async (node: string, i: number): Promise<{ readonly node: RunningNode; readonly told: number }> => {
    const file = join(FOLDER, `${title.replace(/\W+/g, '-')}-${node}.ts`);
    const own = replaced(program, {
      ...Object.fromEntries(hosts),
      ...(server === undefined && { '0.0.0.0:7101': `127.0.0.1:${ports[i]}` }),
      'process.argv[2] as string': `'${node}'`,
      "'./data'": `'${join(place, node)}'`,
      "submit('apples')": "submit('apples', { deadline: 60_000 })",
      'console.log(': 'export { node };\nexport const told = (',
    });
    await writeFile(file, own);
    return import(file);
  };
  const running = await Promise.all(nodes.map(start));
  const leader = running[0]?.node.status().groups.counters?.leader;
  await Promise.all(running.map(({ node }) => node.stop()));
  expect(running.map(({ told }) => told).sort()).toEqual([1, 2, 3, 4]);
  if (choice.protocol === 'multiPaxos') expect(leader).toBe(choice.leaders?.[0]);
});
