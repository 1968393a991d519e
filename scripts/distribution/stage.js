/** Lays out the packages as they are packed and published. */
import { execFileSync } from 'node:child_process';
import { copyFileSync, cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { readPackage, readSynod, root, writeFiles } from '../workspace/packages.js';
import { writeAllInOne } from './all-in-one.js';
import { rewriteLinks, shippedFiles } from './shipped-manual.js';

/**
 * Returns the repository's web URL, from the argument or else from git's remote. Returns undefined if the remote is a local folder.
 */
export const repositoryUrl = (given) => {
  const url = given ?? remote();
  const [, host, path] =
    /^(?:(?:git\+)?(?:https?|ssh|git):\/\/(?:[^@/]+@)?|[^@/:]+@)([^:/]+(?::\d+)?)[:/](.+?)(?:\.git)?\/?$/.exec(url) ?? [];
  if (host !== undefined) return `https://${host}/${path}`;
  if (given !== undefined) throw new Error(`${given} is no address of a repository, such as https://HOST/OWNER/NAME`);
  return undefined;
};

const remote = () => {
  try {
    return execFileSync('git', ['remote', 'get-url', 'origin'], {
      cwd: root,
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'ignore'],
    }).trim();
  } catch {
    return '';
  }
};

const layOut = ({ folder, to, manifest, repository }) => {
  const files = shippedFiles(folder, manifest.files);
  for (const file of files) cpSync(join(root, folder, file), join(to, file));
  copyFileSync(join(root, 'LICENSE'), join(to, 'LICENSE'));
  rewriteLinks({ folder, to, files, repository });
  const where = repository && {
    homepage: `${repository}/tree/HEAD/${folder}#readme`,
    bugs: { url: `${repository}/issues` },
    repository: { type: 'git', url: `git+${repository}.git`, ...(folder !== '.' && { directory: folder }) },
  };
  writeFileSync(join(to, 'package.json'), `${JSON.stringify({ ...manifest, ...where }, null, 2)}\n`);
};

/**
 * Lays out every `@synod/NAME` of `packages` (the result of `buildPackages`) in `directory/NAME`, and returns these folders.
 *
 * A package names another one twice. As an optional peer, so that it uses the project's copy and no package manager looks for it in a registry; and
 * as a dependency, for a project that has none. `dependency(name, version)` is the specifier of the latter.
 */
export const stage = ({ packages, directory, dependency, repository }) =>
  [...packages].map(([name, dist]) => {
    const to = join(directory, name);
    const { files, devDependencies: _, ...manifest } = readPackage(name);
    const withOurs = (field, value) => {
      const ours = Object.keys({ ...manifest.dependencies, ...manifest[field] }).filter((other) => other.startsWith('@synod/'));
      return { ...manifest[field], ...Object.fromEntries(ours.map((other) => [other, value(other)])) };
    };
    layOut({
      folder: `packages/${name}`,
      to,
      manifest: {
        ...manifest,
        exports: { ...manifest.exports, './package.json': './package.json' },
        // The source maps contain the sources.
        files: [...files.filter((part) => !['src', 'README.md'].includes(part)), '*.md'],
        dependencies: withOurs('dependencies', (other) => dependency(other, manifest.version)),
        peerDependencies: withOurs('peerDependencies', () => `^${manifest.version}`),
        peerDependenciesMeta: withOurs('peerDependenciesMeta', () => ({ optional: true })),
        publishConfig: { access: 'public' },
      },
      repository,
    });
    writeFiles(join(to, 'dist'), dist);
    return to;
  });

/** Lays out the package `synod` in `to`, without the fields that only this repository needs. */
export const stageSynod = ({ packages, to, repository }) => {
  const { private: _, scripts, devDependencies, ...manifest } = readSynod();
  layOut({ folder: '.', to, manifest, repository });
  writeAllInOne(packages, join(to, 'dist'));
  return to;
};
