/** Generates the release notes. */
import { execFileSync } from 'node:child_process';
import { root } from '../workspace/packages.js';

const git = (...args) => execFileSync('git', args, { cwd: root, encoding: 'utf8' }).trim();

/** Subjects of the commits since the release `last` that changed the published files, newest first. */
const subjects = (last) => {
  const commit = git('log', '-1', '--format=%H', `-S${last}`, '--', 'test/released/api.txt');
  const range = commit === '' ? 'HEAD' : `${commit}..HEAD`;
  const found = git(
    'log',
    '--no-merges',
    '--format=%s',
    range,
    '--',
    'packages/*/src/*',
    ...['playground', '*/simulation', '*/specification'].map((path) => `:!packages/${path}/*`),
  );
  return found === '' ? [] : found.split('\n');
};

const section = (title, lines) => (lines.length === 0 ? '' : `### ${title}\n\n${lines.map((line) => `- ${line}`).join('\n')}\n\n`);

/** Formats API items, such as `Node.stop` of `synod`. An item of several entry points is listed once, under the shortest. */
const named = (parts) => {
  const entries = new Map();
  for (const part of parts) {
    const [entry, , name] = part.replace('?', '').split(' ');
    if (!entries.has(name) || entry.length < entries.get(name).length) entries.set(name, entry);
  }
  return [...entries].map(([name, entry]) => `\`${name}\` of \`${entry}\``);
};

/** `last` is the previous version. */
export const releaseNotes = (version, { gone, added }, last) =>
  `## ${version}\n\n${[
    section('Programs that use these must change', named(gone)),
    section('New', named(added)),
    section('Changes', subjects(last)),
  ].join('')}`;

/** Returns the changelog with its section "Unreleased" named `version`. Without that section, `notes` precede the older releases. */
export const withRelease = (changelog, version, notes) =>
  changelog.replace(/^## (Unreleased$)?/m, (_, unreleased) => (unreleased ? `## ${version}` : `${notes.trimEnd()}\n\n## `));
