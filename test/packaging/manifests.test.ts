import { existsSync, readdirSync, readFileSync, realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';

interface Manifest {
  readonly name: string;
  readonly version: string;
  readonly description?: string;
  readonly keywords?: readonly string[];
  readonly author?: string;
  readonly license?: string;
  readonly private?: boolean;
  readonly main: string;
  readonly bin?: Record<string, string>;
  readonly types: string;
  readonly engines: Record<string, string>;
  readonly exports: Record<string, { readonly types: string; readonly default: string }>;
  readonly dependencies?: Record<string, string>;
  readonly peerDependencies?: Record<string, string>;
  readonly optionalDependencies?: Record<string, string>;
  readonly scripts?: Record<string, string>;
}

const ROOT = fileURLToPath(new URL('../../', import.meta.url));
const manifestIn = (folder: string): Manifest => JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as Manifest;
const needed = ({ dependencies, optionalDependencies }: Manifest) => ({ ...dependencies, ...optionalDependencies });
const declared = (manifest: Manifest) => ({ ...needed(manifest), ...manifest.peerDependencies });
const isEntryPoint = (path: string): boolean => path !== './package.json';

const synod = manifestIn(ROOT);
/** The published packages. */
const packages = readdirSync(join(ROOT, 'packages'))
  .map((name) => ({ name, folder: join(ROOT, 'packages', name), manifest: manifestIn(join(ROOT, 'packages', name)) }))
  .filter(({ manifest }) => manifest.private !== true);

describe('synod, the all-in-one package,', () => {
  test('exports the public entry points of each @synod/NAME as synod/NAME, and core as its main entry point', () => {
    const expected = packages.flatMap(({ name, manifest }) =>
      Object.entries(manifest.exports)
        .filter(([path]) => !path.startsWith('./internal'))
        .map(([path, { types, default: module }]) => [
          path.replace('.', `./${name}`),
          { types: types.replace('dist', `dist/${name}`), default: module.replace('dist', `dist/${name}`) },
        ]),
    );
    const own = Object.fromEntries(Object.entries(synod.exports).filter(([path]) => isEntryPoint(path)));
    expect(own).toEqual({ ...Object.fromEntries(expected), '.': synod.exports['./core'] });
  });

  test('provides the commands of all packages', () => {
    const commands = packages.flatMap(({ name, folder, manifest }) =>
      Object.entries(manifest.bin ?? {}).map(([command, path]) => {
        const [, program] = /^import '\.\.\/dist\/(.+)';$/m.exec(readFileSync(join(folder, path), 'utf8')) ?? [];
        return [command, `dist/${name}/${program}`];
      }),
    );
    expect(synod.bin).toEqual(Object.fromEntries(commands));
  });

  test('declares exactly the dependencies of all packages', () => {
    const theirs = packages.flatMap(({ manifest }) => Object.entries(declared(manifest))).filter(([name]) => !name.startsWith('@synod/'));
    expect(new Set(Object.entries(declared(synod)).map(String))).toEqual(new Set(theirs.map(String)));
  });

  test('installs without classic-level, which has no binary for Windows on Arm', () => {
    const manifests = [synod, ...packages.map(({ manifest }) => manifest)];
    expect(manifests.filter(({ dependencies }) => dependencies?.['classic-level'] !== undefined)).toEqual([]);
    expect(synod.optionalDependencies).toHaveProperty('classic-level');
  });

  test('has an approval line in the manual for every install script', () => {
    const scripts = Object.keys(needed(synod)).filter((name) => hasInstallScript(join(ROOT, 'node_modules', name)));
    const manual = readFileSync(join(ROOT, 'docs/install.md'), 'utf8');
    expect(manual).toContain(`npm install-scripts approve ${scripts.sort().join(' ')}`);
    expect(manual).toContain(`pnpm add ${scripts.map((name) => `--allow-build=${name}`).join(' ')}`);
  });
});

const hasInstallScript = (folder: string): boolean =>
  existsSync(join(folder, 'binding.gyp')) ||
  ['preinstall', 'install', 'postinstall'].some((name) => name in (manifestIn(folder).scripts ?? {}));

test.each(packages)('$name shares RxJS and Inversify with the application', ({ manifest }) => {
  expect(Object.keys(needed(manifest)).filter((name) => ['rxjs', 'inversify'].includes(name))).toEqual([]);
});

describe.each([{ name: 'synod', folder: ROOT, manifest: synod }, ...packages])('$name', ({ folder, manifest }) => {
  test('has the same version and engines as all other packages', () => {
    expect([manifest.version, manifest.engines]).toEqual([synod.version, synod.engines]);
  });

  test('has the metadata that a registry shows', () => {
    expect(manifest).toMatchObject({
      description: expect.stringMatching(/\w/),
      keywords: expect.arrayContaining(['paxos']),
      author: 'The Synod authors',
      license: 'MIT',
    });
  });

  test('declares the same main entry point in `main`, `types` and `exports`', () => {
    expect({ default: manifest.main, types: manifest.types }).toEqual(manifest.exports['.']);
  });

  test('pins the exact version of each direct or indirect dependency that has a native addon', () => {
    const own = needed(manifest);
    const loose = Object.keys(own)
      .filter((name) => !name.startsWith('@synod/') && existsSync(join(folder, 'node_modules', name)))
      .flatMap((name) => {
        const dependency = realpathSync(join(folder, 'node_modules', name));
        const modules = dirname(name.startsWith('@') ? dirname(dependency) : dependency);
        const below = Object.keys(needed(manifestIn(dependency))).map((other) => ({ name: other, folder: join(modules, other) }));
        return [{ name, folder: dependency }, ...below.filter((other) => existsSync(other.folder))];
      })
      .filter((dependency) => isNative(dependency.folder) && !/^\d+\.\d+\.\d+$/.test(own[dependency.name] ?? ''))
      .map((dependency) => dependency.name);
    expect(loose).toEqual([]);
  });
});

/** Returns true if the package ships a native addon, or builds one when it is installed. */
const isNative = (folder: string): boolean =>
  existsSync(join(folder, 'prebuilds')) || existsSync(join(folder, 'binding.gyp')) || manifestIn(folder).scripts?.install !== undefined;
