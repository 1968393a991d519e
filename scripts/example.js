/** `npm run example NAME`: compiles the packages that an example of this repository needs, and runs it. */
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { root } from './workspace/packages.js';

/** Further programs of examples, by the name that runs them. */
const PROGRAMS = {
  'fast-paxos': 'fast-paxos-plugin/src/latency/main.ts',
  growing: 'topologies/src/growing.ts',
  scale: 'topologies/src/scale/main.ts',
};

const pathOf = (name) => PROGRAMS[name] ?? `${name}/src/main.ts`;
const programOf = (name) => join(root, 'examples', pathOf(name));
const runNode = (args, stdio) => {
  const { status, signal } = spawnSync(process.execPath, args, { stdio });
  return status ?? (signal === 'SIGINT' ? 130 : 1);
};

const [name, ...args] = process.argv.slice(2);
const names = [...new Set([...readdirSync(join(root, 'examples')), ...Object.keys(PROGRAMS)])].filter((each) =>
  existsSync(programOf(each)),
);

if (name !== undefined && names.includes(name)) {
  const build = [join(root, 'scripts/build.js'), '--no-check', `examples/${pathOf(name).split('/')[0]}`];
  process.exitCode = runNode(build, ['ignore', 2, 2]) || runNode([programOf(name), ...args], 'inherit');
} else {
  const isHelp = name === '--help' || name === '-h';
  const usage = `npm run example NAME\n\nruns one of ${names.join(', ')}`;
  if (isHelp) console.log(usage);
  else console.error(name === undefined ? usage : `found ${JSON.stringify(name)}; there are ${names.join(', ')}`);
  process.exitCode = isHelp ? 0 : 2;
}
