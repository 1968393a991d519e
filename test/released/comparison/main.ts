import { spawnSync } from 'node:child_process';
import { mkdtempSync, realpathSync, rmSync } from 'node:fs';
import { constants, tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { ReleasedBuild } from '../released-build.js';
import { LAST_RELEASE } from '../releases.js';
import { ACCEPTED } from './accepted.js';
import { type Difference, judge, reportOf } from './differences.js';
import { compareOutputs, programsOf, runProgram } from './run-programs.js';

const ROOT = fileURLToPath(new URL('../../../', import.meta.url));
const ACCEPTED_FILE = 'test/released/comparison/accepted.ts';

const HELP = `npm run test:release -- [options] [FILTER...]

Checks that programs written for a release keep their results. It builds the release once, and compares the output of
test/released/programs on both versions. Each FILTER selects the programs whose path contains it, such as "sqlite".

Exits with 1 if a difference is missing from ${ACCEPTED_FILE}, or an entry there is stale.

  --release REF  the release's commit or tag (default: ${LAST_RELEASE}). Accepted differences apply only to the default
  --list         print the selected files, and run nothing
  --help`;

const OPTIONS = {
  release: { type: 'string', default: LAST_RELEASE },
  list: { type: 'boolean' },
  help: { type: 'boolean', short: 'h' },
} as const;

const exitWithUsage = (problem: string): never => {
  console.error(`${problem}\n\n${HELP}`);
  return process.exit(2);
};

const parseOptions = (args: string[]) => {
  try {
    return parseArgs({ args, options: OPTIONS, allowPositionals: true });
  } catch (error) {
    return exitWithUsage((error as Error).message);
  }
};

const commitOf = (ref: string): string => {
  const { status, stdout } = spawnSync('git', ['rev-parse', '--verify', `${ref}^{commit}`], { cwd: ROOT, encoding: 'utf8' });
  if (status !== 0)
    exitWithUsage(`--release: "${ref}" is not a commit or tag of this clone. In a shallow clone, run git fetch --unshallow.`);
  return stdout.slice(0, LAST_RELEASE.length);
};

const findDifferences = async (release: string, programs: readonly string[]): Promise<readonly Difference[]> => {
  const scratch = realpathSync(mkdtempSync(join(tmpdir(), 'synod-release-')));
  process.once('exit', () => rmSync(scratch, { recursive: true, force: true, maxRetries: 5 }));
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => process.exit(128 + constants.signals[signal]));
  let finished = 0;
  const printProgress = (file: string, found: readonly Difference[]): void => {
    console.log(`[${++finished}/${programs.length}] ${found.length === 0 ? 'same   ' : 'differs'} ${file}`);
    for (const { name, now } of found) console.log(`    ${name}: ${now.split('\n')[0]}`);
  };

  const differences: Difference[] = [];
  for (const file of programs) {
    const outputs = await Promise.all([runProgram(ROOT, file, release, scratch), runProgram(ROOT, file, ROOT, scratch)]);
    const found = compareOutputs(file, ...outputs);
    printProgress(file, found);
    differences.push(...found);
  }
  return differences;
};

/** Runs `npm run test:release`, and resolves with its exit code. */
export const main = async (args: string[]): Promise<number> => {
  const { values, positionals: filters } = parseOptions(args);
  if (values.help) {
    console.log(HELP);
    return 0;
  }
  const commit = commitOf(values.release);
  console.error(`Preparing release ${commit}. The first run builds it and the SQLite driver, which takes a few minutes.`);
  const release = fileURLToPath(ReleasedBuild.complete(commit).url('.'));
  const programs = programsOf(ROOT);
  const isSelected = (file: string): boolean => filters.length === 0 || filters.some((filter) => file.includes(filter));
  const selected = programs.filter(isSelected);
  const unmatched = filters.find((filter) => !selected.some((file) => file.includes(filter)));
  if (unmatched !== undefined) exitWithUsage(`No program matches "${unmatched}".`);
  if (values.list) {
    console.log(selected.join('\n'));
    return 0;
  }

  const differences = await findDifferences(release, selected);
  const skipped = programs.filter((file) => !isSelected(file));
  const verdict = judge(differences, commit === LAST_RELEASE ? ACCEPTED : [], skipped);
  console.log(`\n${reportOf(verdict)}`);
  if (verdict.unexplained.length > 0) console.log(`Restore each result, or state in ${ACCEPTED_FILE} why it was wrong.`);
  if (verdict.stale.length > 0) console.log(`Remove or correct the stale entries in ${ACCEPTED_FILE}.`);
  return verdict.unexplained.length + verdict.stale.length > 0 ? 1 : 0;
};
