/** `npm run release`: see `--help`. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { buildPackages } from './distribution/packages.js';
import { apiNow, apiReleased, compareApis, keepApi, nextVersion } from './distribution/public-api.js';
import { publishFolders } from './distribution/publish.js';
import { releaseNotes, withRelease } from './distribution/release-notes.js';
import { repositoryUrl, stage, stageSynod } from './distribution/stage.js';
import { packageNames, root } from './workspace/packages.js';

const HELP = `npm run release [-- OPTIONS]

Says which version comes next, what is new in it, and what npm would receive. It changes and publishes nothing.

  --prepare          writes the next version, and its notes and API, into the repository; commit that, and tag it
  --next VERSION     names the next version, instead of deriving it from the API
  --record           records the API, the message kinds and the data of the repository's version in test/released, replacing earlier records
  --publish          publishes the version that is in the repository, and makes the website in the folder "site"; after a failure,
                     repeat it on the same commit
  --repository URL   where the sources are on the web; otherwise git's remote "origin", if that is on the web
  --provenance       have npm attest where they were built; in a workflow of GitHub or GitLab that may do so, it does anyway
  --tag NAME         under another tag than "latest"`;

const { values } = parseArgs({
  options: {
    prepare: { type: 'boolean' },
    next: { type: 'string' },
    record: { type: 'boolean' },
    publish: { type: 'boolean' },
    repository: { type: 'string' },
    provenance: { type: 'boolean' },
    tag: { type: 'string', default: 'latest' },
    help: { type: 'boolean', short: 'h' },
  },
});
if (values.help) {
  console.log(HELP);
  process.exit();
}

const fail = (why) => {
  console.error(why);
  process.exit(1);
};
if (values.prepare && values.publish) fail('--prepare and --publish are two steps: commit between them');
if (values.record && (values.prepare || values.publish)) fail('--record is a step of its own, between --prepare and --publish');
if (values.next !== undefined && !/^\d+\.\d+\.\d+$/.test(values.next)) fail('--next needs a version such as 1.2.0');
const repository = repositoryUrl(values.repository);
if (values.provenance && repository === undefined) fail('--provenance needs a repository on the web: name it by --repository URL');

const manifest = join(root, 'package.json');
const version = JSON.parse(readFileSync(manifest, 'utf8')).version;

const prepare = (next, notes, api) => {
  for (const file of [manifest, ...packageNames().map((name) => join(root, 'packages', name, 'package.json'))])
    writeFileSync(file, readFileSync(file, 'utf8').replace(`"version": "${version}"`, `"version": "${next}"`));
  const changes = join(root, 'CHANGELOG.md');
  writeFileSync(changes, withRelease(readFileSync(changes, 'utf8'), next, notes));
  keepApi(next, api);
  console.log(`Written. Now edit CHANGELOG.md, and replace the version in the other files that "git grep -F ${version}" lists. Then:
  npm run release -- --record
  npm run test:release
  git add --all && git commit --message "Release ${next}" && git tag v${next} && git push origin HEAD v${next}`);
};

/** Writes the files that later versions are tested against. `test/released/README.md` describes them. */
const record = async () => {
  keepApi(version, await apiNow());
  const vitest = [
    join(root, 'node_modules/vitest/vitest.mjs'),
    'run',
    '--mode',
    'built',
    'test/released/record-data',
    'test/released/wire',
  ];
  const env = { ...process.env, KEEP_DATA_OF: version, RECORD_WIRE_OF: version, RELEASE_CHECKOUT: root };
  execFileSync(process.execPath, vitest, { cwd: root, env, stdio: 'inherit' });
};

/** CI sets one of these variables if the job can attest provenance. */
const attests = () => repository !== undefined && ('ACTIONS_ID_TOKEN_REQUEST_URL' in process.env || 'SIGSTORE_ID_TOKEN' in process.env);

const publish = async () => {
  const provenance = values.provenance || attests();
  if (!values.publish) console.log('npm would receive these, with the next version once it is prepared:');
  console.log(`repository: ${repository ?? 'none; name it by --repository URL'}${provenance ? ', attested' : ''}`);
  // Omits the list of thousands of files.
  const options = [
    '--loglevel',
    'error',
    '--tag',
    values.tag,
    ...(values.publish ? [] : ['--dry-run']),
    ...(provenance ? ['--provenance'] : []),
  ];
  const staging = mkdtempSync(join(tmpdir(), 'synod-release-'));
  try {
    const packages = await buildPackages();
    const synod = stageSynod({ packages, to: join(staging, 'synod'), repository });
    const separate = stage({ packages, directory: staging, dependency: (_, of) => `^${of}`, repository });
    publishFolders([...separate, synod], options);
  } finally {
    rmSync(staging, { recursive: true, force: true });
  }
};

if (values.record) await record();
else if (values.publish) {
  if (apiReleased().version !== version) fail(`${version} is not prepared: run npm run release -- --prepare, and commit what it writes`);
  await publish();
  const site = ['--manual', '--build', join(root, 'site'), ...(repository === undefined ? [] : ['--repository', repository])];
  execFileSync(process.execPath, [join(root, 'scripts/playground.js'), ...site], { stdio: 'inherit' });
} else {
  const [released, api] = [apiReleased(), await apiNow()];
  const changes = compareApis(released.lines, api);
  const next = values.next ?? nextVersion(released.version, changes);
  const notes = releaseNotes(next, changes, released.version);
  console.log(`last release: ${released.version}\nnext release: ${next}\n\n${notes}`);
  if (values.prepare) prepare(next, notes, api);
  else await publish();
}
