/** `npm run test:deep`: runs every test file in the deep tier, except those that have already passed with this code and seed. */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { parseArgs } from 'node:util';
import { createVitest } from 'vitest/node';
import { root } from './workspace/packages.js';

const HELP = `npm run test:deep -- [options] [FILTER...]

Runs the tests of CI with more seeds and the largest models, which takes hours. Each FILTER selects the files whose path contains it.
An interrupted or failed run resumes with the files that have not passed, provided that the code and the seed are unchanged.

  --seed N    the first seed of random searches (default: 1)
  --shard I/N run only the Ith of N parts, such as 2/8
  --help`;

const exitWithUsage = (problem) => {
  console.error(`${problem}\n\n${HELP}`);
  process.exit(2);
};

const parseOptions = () => {
  const options = { seed: { type: 'string', default: '1' }, shard: { type: 'string', default: '1/1' }, help: { type: 'boolean' } };
  try {
    return parseArgs({ options, allowPositionals: true });
  } catch (error) {
    return exitWithUsage(error.message);
  }
};

/** Identifies the commit and all uncommitted changes. */
const codeHash = () => {
  const git = (...args) => execFileSync('git', args, { cwd: root, encoding: 'utf8', maxBuffer: Number.POSITIVE_INFINITY });
  const hash = createHash('sha256')
    .update(git('rev-parse', 'HEAD'))
    .update(git('diff', '--binary', 'HEAD'));
  for (const file of git('ls-files', '-z', '--others', '--exclude-standard').split('\0').filter(Boolean))
    hash.update(file).update(readFileSync(join(root, file)));
  return hash.digest('hex').slice(0, 12);
};

/** Reads the format of `RunJournal`. */
const passedFiles = (journal) => {
  const rows = existsSync(journal) ? readFileSync(journal, 'utf8').split('\n') : [];
  return new Set(rows.map((row) => row.split('\t')).flatMap(([, , state, file]) => (state === 'passed' ? [join(root, file)] : [])));
};

const { values, positionals: filters } = parseOptions();
if (values.help) {
  console.log(HELP);
  process.exit(0);
}
if (!/^[1-9]\d{0,8}$/.test(values.seed)) exitWithUsage(`--seed must be a whole number from 1 to 999999999, but is "${values.seed}".`);
const [shard, shards] = /^(\d+)\/(\d+)$/.exec(values.shard)?.slice(1).map(Number) ?? [];
if (!(shard >= 1 && shard <= shards)) exitWithUsage(`--shard must be I/N with I from 1 to N, but is "${values.shard}".`);

const journal = join(root, '.synod', 'deep', `${codeHash()}-seed-${values.seed}.tsv`);
Object.assign(process.env, { SYNOD_TESTS: 'deep', SYNOD_TESTS_SEED: values.seed, SYNOD_TESTS_JOURNAL: journal });

const vitest = await createVitest('test', { root, mode: 'built', watch: false });
try {
  const selected = (await vitest.globTestSpecifications(filters))
    .sort((a, b) => (a.moduleId < b.moduleId ? -1 : 1))
    .filter((_, i) => i % shards === shard - 1);
  if (selected.length === 0) exitWithUsage(`No test file matches ${filters.join(' or ') || 'this shard'}.`);
  const passed = passedFiles(journal);
  const remaining = selected.filter(({ moduleId }) => !passed.has(join(moduleId)));
  console.log(`Seed ${values.seed}: ${remaining.length} of ${selected.length} files remain. Progress is in ${relative('.', journal)}.`);
  if (remaining.length > 0) {
    await vitest.standalone();
    await vitest.runTestSpecifications(remaining);
  }
} finally {
  await vitest.close();
}
