import { execFile } from 'node:child_process';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { runningNatsServer } from '../support/nats-server.js';
import { freeAddresses } from '../support/sockets.js';
import { blocksOf, GENERATED, withPackagesOfClone } from './blocks.js';

interface Example {
  readonly name: string;
  readonly example: string;
  readonly output: string;
}
interface Guide {
  readonly files: ReadonlyMap<string, string>;
  readonly topics: readonly { readonly functions: readonly Example[] }[];
}

const { readApiGuide } = (await import(new URL('../../scripts/website/api-guide.js', import.meta.url).href)) as { readApiGuide(): Guide };
const run = promisify(execFile);
const FOLDER = join(GENERATED, '../api-examples');
const TSC = join(dirname(createRequire(import.meta.url).resolve('typescript/package.json')), 'bin/tsc');
const TSCONFIG = {
  extends: '../../../tsconfig.base.json',
  compilerOptions: { composite: false, incremental: false, declaration: false, declarationMap: false, types: ['node'] },
  include: ['*.ts'],
};
const LOOPBACK = /127\.0\.0\.1:7\d{3}/g;

/** The program on the home page. Its last comment is its output, and it leaves its nodes running. */
const homeExample = (): Example => {
  const code = blocksOf('website/index.md').find(({ language }) => language === 'ts')?.code ?? '';
  return {
    name: 'home',
    example: `${code}await Promise.all([a.stop(), b.stop(), c.stop()]);\n`,
    output: code.slice(code.lastIndexOf('// ') + 3),
  };
};

test('every example of the API reference and the home page type-checks, and prints the output that is shown', async () => {
  const { files, topics } = readApiGuide();
  const examples = [homeExample(), ...topics.flatMap(({ functions }) => functions)];
  expect(examples.length).toBeGreaterThan(30);
  const nats = await runningNatsServer();
  const fixed = [...new Set(examples.flatMap(({ example }) => example.match(LOOPBACK) ?? []))];
  const free = await freeAddresses(fixed.length);
  const write = (name: string, code: string): void =>
    writeFileSync(
      join(FOLDER, name),
      withPackagesOfClone(code)
        .replace(LOOPBACK, (address) => free[fixed.indexOf(address)] as string)
        .replace('nats://127.0.0.1:4222', nats.url),
    );

  rmSync(FOLDER, { recursive: true, force: true });
  // Each example has its own working directory. One process runs them all, since loading Synod takes longer than an example does.
  for (const { name } of examples) mkdirSync(join(FOLDER, name), { recursive: true });
  for (const [name, code] of files) write(name, code);
  for (const { name, example } of examples) write(`example-${name}.ts`, example);
  const steps = examples.map(
    ({ name }) => `console.log('# ${name}');\nprocess.chdir('../${name}');\nawait import('./example-${name}.js');\n`,
  );
  write('all.ts', `${steps.join('')}export {};\n`);
  write('tsconfig.json', JSON.stringify(TSCONFIG));

  await expect(run(process.execPath, [TSC, '-p', FOLDER]).catch(({ stdout }) => stdout)).resolves.toEqual({ stdout: '', stderr: '' });
  const { stdout } = await run(process.execPath, ['../all.js'], {
    cwd: join(FOLDER, 'home'),
    env: { ...process.env, FORCE_COLOR: '0' },
    timeout: 5 * 60_000,
  });
  expect(stdout).toBe(examples.map(({ name, output }) => `# ${name}\n${output}`).join(''));
});
