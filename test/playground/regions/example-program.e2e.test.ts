import { execFileSync } from 'node:child_process';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { RunningNode } from '@synod/core';
import { expect, test } from 'vitest';
import { nodesOf, type Situation } from '../../../packages/playground/src/regions/comparison-input.js';
import { programFor } from '../../../packages/playground/src/regions/example-program.js';
import { type Contender, contendersIn } from '../../../packages/playground/src/regions/protocol-configurations.js';
import { directory, freePorts } from '../../support/machine.js';
import { runningNatsServer } from '../../support/nats-server.js';

/** Four zones of one region, where every protocol is applicable. */
const ZONES: Situation = {
  places: ['zone 1', 'zone 2', 'zone 3', 'zone 4'].map((name) => ({ name, writes: 5 })),
  roundTrips: [[], [1], [1, 1], [1, 1, 1]],
  shared: 5,
};

/** The programs that the page shows for `ZONES`: one for each protocol, and one with custom quorums. */
const REGION_PROGRAMS: readonly (Contender & { readonly program: string })[] = contendersIn(ZONES)
  .slice(ZONES.places.length)
  .map((contender) => ({ ...contender, program: programFor(contender.choice, nodesOf(ZONES)) }));

const FOLDER = fileURLToPath(new URL('../../dist/regions', import.meta.url));
const nodes = nodesOf(ZONES);

/** Applies the changes that a user would make for other hosts and directories. */
const replaced = (program: string, changes: Readonly<Record<string, string>>): string =>
  Object.entries(changes).reduce((text, [found, instead]) => {
    expect(text).toContain(found);
    return text.replaceAll(found, instead);
  }, program);

test.each(REGION_PROGRAMS)('the program for $title runs in each region, and increments the counter', async ({ title, choice, program }) => {
  await mkdir(FOLDER, { recursive: true });
  expect(program).toContain('node main.mjs zone-1');
  execFileSync(process.execPath, ['--check', '--input-type=module'], { input: program });
  const data = await directory();
  const ports = await freePorts(nodes.length);
  const server = choice.protocol === 'speculativePaxos' ? await runningNatsServer() : undefined;
  const hosts = nodes.map((node, i) =>
    server === undefined ? [`${node}.example.org:7101`, `127.0.0.1:${ports[i]}`] : [`nats://${node}.example.org:4222`, server.url],
  );
  const start = async (node: string, i: number): Promise<{ readonly node: RunningNode; readonly total: number }> => {
    const file = join(FOLDER, `${title.replace(/\W+/g, '-')}-${node}.mjs`);
    const own = replaced(program, {
      // The workspace has only the separate packages.
      "from 'synod'": "from '@synod/core'",
      "from 'synod/": "from '@synod/",
      ...Object.fromEntries(hosts),
      ...(server === undefined && { '0.0.0.0:7101': `127.0.0.1:${ports[i]}` }),
      'process.argv[2]': `'${node}'`,
      "'./data'": `'${join(data, node)}'`,
      "submit('apples')": "submit('apples', { deadline: 60_000 })",
      'console.log(': 'export { node };\nexport const total = (',
    });
    await writeFile(file, own);
    return import(file);
  };
  const running = await Promise.all(nodes.map(start));
  await Promise.all(running.map(({ node }) => node.stop()));
  expect(running.map(({ total }) => total).sort()).toEqual([1, 2, 3, 4]);
  if (choice.protocol === 'multiPaxos') expect(program).toContain(`election(() => ['${choice.leaders?.join("', '")}'])`);
});
