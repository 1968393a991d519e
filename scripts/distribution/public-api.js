/**
 * The public API as a list: a line for every export, with the members of classes and interfaces. `test/released/api.txt` has the last
 * release's version and list. Removing an item from that list is a breaking change.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join, relative } from 'node:path';
import { pathToFileURL } from 'node:url';
import { entryPoints, root } from '../workspace/packages.js';

const file = join(root, 'test/released/api.txt');

/** Returns TypeDoc's model of all entry points. */
const reference = async () => {
  const typedoc = createRequire(join(root, 'packages/playground/package.json')).resolve('typedoc');
  const { Application, ReflectionKind } = await import(pathToFileURL(typedoc).href);
  const entries = entryPoints();
  const app = await Application.bootstrap({
    name: 'Synod',
    entryPoints: entries.map((entry) => entry.file),
    // TypeDoc's TypeScript 6 rejects the target of `tsconfig.base.json`.
    tsconfig: join(root, 'packages/playground/reference.tsconfig.json'),
    skipErrorChecking: true,
    excludeInternal: true,
    excludePrivate: true,
    excludeExternals: true,
    disableSources: true,
    disableGit: true,
    logLevel: 'Error',
  });
  const project = await app.convert();
  if (project === undefined) throw new Error('TypeDoc could not read the declarations');
  // TypeDoc names modules after their folders.
  const folderOf = (entry) => relative(join(root, 'packages'), dirname(entry.file)).replaceAll('\\', '/');
  for (const module of project.children) module.name = entries.find((entry) => folderOf(entry) === module.name)?.name ?? module.name;
  return { project, kinds: ReflectionKind };
};

const isValue = (kinds, kind) => [kinds.Class, kinds.Enum, kinds.Function, kinds.Variable, kinds.Namespace].includes(kind);

/** For instance `synod type Address: group node role`. */
const lineOf = (entry, kind, name, members) => `${entry} ${kind} ${name}${members.length === 0 ? '' : `: ${members.join(' ')}`}`;

/** The exported roles of Multi-Paxos have a method for each message, and the messages are not public. */
const ROLES = ['Acceptor', 'Leader', 'Learner', 'Proposer'].map((name) => `synod/core/multi-paxos ${name}`);

export const apiNow = async () => {
  const { project, kinds } = await reference();
  const lines = project.children.flatMap((module) =>
    (module.children ?? []).map((one) => {
      // Another entry point may export the same declaration.
      const target = one.isReference?.() ? one.getTargetReflectionDeep() : one;
      const members = (ROLES.includes(`${module.name} ${one.name}`) ? [] : (target.children ?? []))
        .filter(({ name }) => !name.startsWith('['))
        .map(({ name, flags }) => `${name}${flags.isOptional ? '?' : ''}`);
      return lineOf(module.name, isValue(kinds, target.kind) ? 'value' : 'type', one.name, [...new Set(members)].sort());
    }),
  );
  return [...new Set(lines)].sort();
};

/** The version of the last release, and its API. */
export const apiReleased = () => {
  const [version, ...lines] = readFileSync(file, 'utf8').trimEnd().split('\n');
  return { version, lines };
};

export const keepApi = (version, lines) => writeFileSync(file, `${[version, ...lines].join('\n')}\n`);

/** Maps each export to its members. */
const byExport = (lines) =>
  new Map(
    lines.map((line) => {
      const [of, members = ''] = line.split(': ');
      return [of, members.split(' ').filter((member) => member !== '')];
    }),
  );

/** Returns the exports, and the members of shared exports, that are in `lines` but not in `others`, such as `synod type Address.node`. */
const without = (lines, others) => {
  const theirs = byExport(others);
  return [...byExport(lines)].flatMap(([of, members]) => {
    const known = theirs.get(of);
    return known === undefined ? [of] : members.filter((member) => !known.includes(member)).map((member) => `${of}.${member}`);
  });
};

/** Returns the removed and the added parts of the API. */
export const compareApis = (before, now) => ({ gone: without(before, now), added: without(now, before) });

/** Follows semantic versioning. Below 1.0, a breaking change increments the minor version. */
export const nextVersion = (last, { gone, added }) => {
  const [major, minor, patch] = last.split('.').map(Number);
  if (gone.length > 0) return major === 0 ? `0.${minor + 1}.0` : `${major + 1}.0.0`;
  if (added.length > 0 && major > 0) return `${major}.${minor + 1}.0`;
  return `${major}.${minor}.${patch + 1}`;
};
