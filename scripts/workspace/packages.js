/** The workspace's packages and entry points, and file helpers for the scripts. */
import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';
import { fileURLToPath } from 'node:url';

export const root = fileURLToPath(new URL('../..', import.meta.url));

export const readSynod = () => JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));

export const readPackage = (name) => JSON.parse(readFileSync(join(root, 'packages', name, 'package.json'), 'utf8'));

/** Returns the published folders under `packages/`. Each has its package's name: `core` is `@synod/core`. */
export const packageNames = () =>
  readdirSync(join(root, 'packages'), { withFileTypes: true })
    .filter((entry) => entry.isDirectory() && !readPackage(entry.name).private)
    .map(({ name }) => name)
    .sort();

/** True for the entry points through which Synod's packages share code. `synod` does not export them. */
export const isInternal = (path) => path.startsWith('./internal');

/** Returns the public import paths (`synod`, `synod/storage-file` and so on), each with the path of its declarations. */
export const entryPoints = () =>
  packageNames().flatMap((name) =>
    Object.entries(readPackage(name).exports)
      .filter(([path]) => !isInternal(path))
      .map(([path, { types }]) => ({
        name: name === 'core' && path === '.' ? 'synod' : path.replace('.', `synod/${name}`),
        file: join(root, 'packages', name, types),
      })),
  );

/** The paths below `folder` that end in `suffix`, sorted, with forward slashes. */
export const pathsIn = (folder, suffix) =>
  readdirSync(folder, { recursive: true })
    .map((path) => path.replaceAll('\\', '/'))
    .filter((path) => path.endsWith(suffix))
    .sort();

const newestIn = (path) => {
  const stats = statSync(path);
  if (!stats.isDirectory()) return stats.mtimeMs;
  return readdirSync(path).reduce((newest, name) => Math.max(newest, newestIn(join(path, name))), stats.mtimeMs);
};

/** Returns true if `file` exists, and was modified after all `sources`, which are files or folders relative to the root. */
export const isNewerThan = (file, sources) => {
  const modified = statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0;
  return sources.every((source) => newestIn(join(root, source)) < modified);
};

/** The relative specifier by which the file `from` imports the file `to`. */
export const specifierOf = (from, to) => posix.relative(posix.dirname(from), to).replace(/^(?!\.\.\/)/, './');

/** Writes `files`, a map from relative path to text, below `folder`. */
export const writeFiles = (folder, files) => {
  for (const [path, text] of files) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text, { mode: text.startsWith('#!') ? 0o755 : 0o644 });
  }
};
