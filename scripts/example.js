/** `npm run example NAME`: runs an example of this repository, which is built already. */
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

const programOf = (name) => join(root, 'examples', PROGRAMS[name] ?? `${name}/src/main.ts`);
const [name, ...args] = process.argv.slice(2);
const names = [...new Set([...readdirSync(join(root, 'examples')), ...Object.keys(PROGRAMS)])].filter((each) =>
  existsSync(programOf(each)),
);

if (name !== undefined && names.includes(name)) {
  const { status, signal } = spawnSync(process.execPath, [programOf(name), ...args], { stdio: 'inherit' });
  process.exitCode = status ?? (signal === 'SIGINT' ? 130 : 1);
} else {
  const isHelp = name === '--help' || name === '-h';
  const said = `npm run example NAME\n\nruns one of ${names.join(', ')}`;
  if (isHelp) console.log(said);
  else console.error(name === undefined ? said : `found ${JSON.stringify(name)}; there are ${names.join(', ')}`);
  process.exitCode = isHelp ? 0 : 2;
}
