/**
 * Runs `tsc -b`, which trusts its build info. Output that disagrees with the build info is removed first: a `dist` that was partly deleted or
 * half written, or one that another branch built.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { availableParallelism } from 'node:os';
import { basename, dirname, join, resolve } from 'node:path';
import { buildVersion, withVersion } from './build-version.js';
import { root } from './packages.js';

const filesIn = (folder) =>
  existsSync(folder)
    ? readdirSync(folder, { recursive: true, withFileTypes: true })
        .filter((entry) => entry.isFile())
        .map((entry) => join(entry.parentPath, entry.name))
    : [];

const modified = (file) => statSync(file).mtimeMs;

/** Returns true if a project's output is unchanged since its last build. The compiler writes the build info last. */
const isWhole = (project) => {
  const notes = join(project, 'tsconfig.tsbuildinfo');
  const [sources, dist] = [join(project, 'src'), join(project, 'dist')];
  if (!existsSync(notes) || !existsSync(dist)) return false;
  const finished = modified(notes);
  const built = new Set(filesIn(dist));
  const expected = filesIn(sources)
    .filter((file) => /\.tsx?$/.test(file) && !file.endsWith('.d.ts'))
    .map((file) => ({
      file,
      outputs: ['.js', '.js.map', '.d.ts', '.d.ts.map'].map((end) => join(dist, file.slice(sources.length).replace(/\.tsx?$/, end))),
    }));
  const known = new Set(expected.flatMap(({ outputs }) => outputs));
  return (
    [...built].every((file) => known.has(file) && modified(file) <= finished) &&
    expected.every(({ file, outputs }) => modified(file) > finished || outputs.every((output) => built.has(output)))
  );
};

/** Writes the version of this build. The file keeps its modification time, which `isWhole` checks. */
const stampVersion = (module) => {
  const { atime, mtime } = statSync(module);
  const text = readFileSync(module, 'utf8');
  const stamped = withVersion(text, buildVersion());
  if (stamped === text) return;
  writeFileSync(module, stamped);
  utimesSync(module, atime, mtime);
};

/** The compiler's default is four type checkers per project, on any machine. Each repeats part of the work of the others. */
const CHECKERS = ['--checkers', String(Math.min(4, availableParallelism()))];

const isPackage = (folder) => folder.startsWith('packages/');

/** A standalone example's own `tsconfig.json` has no project references, so the workspace builds it with another. */
const projectOf = (folder) => {
  const config = join(dirname(folder), '.workspace', `${basename(folder)}.json`);
  return existsSync(resolve(root, config)) ? config : folder;
};

/**
 * Compiles the projects in `folders` and those they reference, or all projects if the list is empty. `flags` are for the compiler. Returns
 * its exit code.
 */
export const compile = (folders, flags = []) => {
  const { references } = JSON.parse(readFileSync(join(root, 'tsconfig.json'), 'utf8'));
  // Nothing outside packages/ is a dependency of a package.
  const onlyPackages = folders.length > 0 && folders.every(isPackage);
  for (const { path } of references.filter((one) => !onlyPackages || isPackage(one.path))) {
    // `examples/.workspace/NAME.json` builds the standalone project `examples/NAME`.
    const project = join(root, path.replace(/\.workspace\/(.+)\.json$/, '$1'));
    if (!existsSync(join(project, 'src')) || isWhole(project)) continue;
    for (const name of ['dist', 'tsconfig.tsbuildinfo']) rmSync(join(project, name), { recursive: true, force: true });
  }
  const tsc = join(dirname(createRequire(import.meta.url).resolve('typescript/package.json')), 'bin/tsc');
  const { status } = spawnSync(process.execPath, [tsc, '-b', ...CHECKERS, ...flags, ...folders.map(projectOf)], {
    cwd: root,
    stdio: 'inherit',
  });
  const version = join(root, 'packages/core/dist/version.js');
  if (status === 0 && existsSync(version)) stampVersion(version);
  return status ?? 1;
};
