import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';

test.each([
  ['storage-file', 'fileStorage'],
  ['storage-level', 'levelStorage'],
])('%s refuses the permission model, which disables fsync', (name, part) => {
  const url = new URL(`../../packages/${name}/dist/module.js`, import.meta.url);
  const program = `(await import(${JSON.stringify(url)})).${part}({ directory: 'unused' })`;
  const flags = ['--permission', '--allow-fs-read=*', '--allow-addons', '--input-type=module'];
  const { stderr } = spawnSync(process.execPath, [...flags, '-e', program], { encoding: 'utf8', env: {} });
  expect(stderr).toMatch(/ConfigurationError: Node\.js runs with --permission.*code: 'BAD_OPTION'/s);
});
