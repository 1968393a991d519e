import { execFile } from 'node:child_process';
import { cp, mkdir, mkdtemp, readFile, realpath, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';

const ROOT = fileURLToPath(new URL('../../', import.meta.url));

describe('npm run build', () => {
  let repository: string;
  const at = (path: string): string => join(repository, path);
  const write = async (path: string, text: string): Promise<void> => {
    await mkdir(dirname(at(path)), { recursive: true });
    await writeFile(at(path), text);
  };
  const build = (...args: readonly string[]) => promisify(execFile)(process.execPath, [at('scripts/build.js'), ...args]);
  const built = (path: string): Promise<string> => readFile(at(`packages/one/dist/${path}`), 'utf8');

  /** Creates a repository with this one's scripts and a single package. */
  beforeEach(async () => {
    repository = await realpath(await mkdtemp(join(tmpdir(), 'synod build ')));
    await cp(join(ROOT, 'scripts'), at('scripts'), { recursive: true });
    await cp(join(ROOT, 'tsconfig.base.json'), at('tsconfig.base.json'));
    await symlink(join(ROOT, 'node_modules'), at('node_modules'));
    await write('package.json', '{ "type": "module" }');
    await write('tsconfig.json', '{ "files": [], "references": [{ "path": "packages/one" }] }');
    await write(
      'packages/one/tsconfig.json',
      '{ "extends": "../../tsconfig.base.json", "compilerOptions": { "rootDir": "src", "outDir": "dist" }, "include": ["src"] }',
    );
    await write('packages/one/src/a.ts', 'export const a = 1;\n');
    await write('packages/one/src/b.ts', 'export const b = 1;\n');
    await build();
  });
  afterEach(() => rm(repository, { recursive: true, force: true }));

  test('rebuilds a removed output directory or file', async () => {
    await rm(at('packages/one/dist'), { recursive: true });
    // As a change of branch does, these writes make the sources newer than the last build.
    for (const name of ['a', 'b']) await write(`packages/one/src/${name}.ts`, `export const ${name} = 1;\n`);
    await build();
    await expect(built('a.js')).resolves.toContain('a = 1');
    await rm(at('packages/one/dist/a.js'));
    await build();
    await expect(built('a.js')).resolves.toContain('a = 1');
  });

  test('rebuilds a file that a killed compiler left incomplete', async () => {
    await write('packages/one/dist/a.js', 'export const');
    await build();
    await expect(built('a.js')).resolves.toContain('a = 1');
  });

  test('removes the output of deleted sources, as after a change of branch', async () => {
    await rm(at('packages/one/src/b.ts'));
    await build();
    await expect(built('b.js')).rejects.toThrow('ENOENT');
    await expect(built('a.js')).resolves.toContain('a = 1');
  });

  test('with --no-check, emits a project that has a type error, which the next build still reports', async () => {
    await write('packages/one/src/a.ts', 'export const a: string = 2;\n');
    await build('--no-check', 'packages/one');
    await expect(built('a.js')).resolves.toContain('a = 2');
    await expect(build()).rejects.toMatchObject({ stdout: expect.stringContaining('TS2322') });
  });

  test('fails with the exit code and the message of the compiler', async () => {
    await write('packages/one/src/a.ts', 'export const a: string = 1;\n');
    await expect(build()).rejects.toMatchObject({ code: 2, stdout: expect.stringContaining('TS2322') });
  });
});
