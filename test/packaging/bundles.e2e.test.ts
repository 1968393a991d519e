import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { build } from 'vite';
import { expect, onTestFinished, test } from 'vitest';

const packages = fileURLToPath(new URL('../../packages/', import.meta.url));
/** Each native addon, with the package that depends on it. */
const NATIVE = { 'fs-native-extensions': 'storage-file', zeromq: 'transport-zmq' } as const;

/** Bundles and runs a program, with the packages `beside` installed next to the bundle. Returns its stdout. */
const printedBy = async (program: string, ...beside: readonly (keyof typeof NATIVE)[]): Promise<string> => {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'synod-bundle-')));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  mkdirSync(join(folder, 'node_modules'));
  for (const name of beside)
    symlinkSync(realpathSync(join(packages, NATIVE[name], 'node_modules', name)), join(folder, 'node_modules', name));
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
  const entry = join(folder, 'program.js');
  writeFileSync(entry, program.replace(/@synod\/([\w-]+)/g, `${packages}$1/dist/index.js`));
  const ssr = { noExternal: true as const, external: [...beside] };
  await build({ configFile: false, root: folder, logLevel: 'error', ssr, build: { ssr: entry, outDir: join(folder, 'out') } });
  // pnpm sets NODE_PATH, through which the program would find every addon.
  const env = { ...process.env, NODE_PATH: '' };
  const { stdout } = await promisify(execFile)(process.execPath, [join(folder, 'out/program.js')], { cwd: folder, env });
  return stdout;
};

/** Returns a program that starts a node with the storage `make`, and prints whether it opened. */
const opening = (from: string, make: string): string => `
  import { colocated, group, MemoryNetwork, memoryTransport, multiPaxos, startNode, state } from '@synod/core';
  import { ${make} } from '${from}';
  const counter = group('counter', multiPaxos(), state({ initial: { n: 0 }, apply: (v) => ++v.n, read: (v) => v.n }));
  startNode({ self: 'a', cluster: colocated(['a']) }, memoryTransport(new MemoryNetwork()), ${make}({ directory: 'data' }), counter)
    .then(async (node) => { console.log('opened'); await node.stop(); }, ({ code, message }) => console.log(code, message));`;

/** With `node:sqlite`, files can be locked without a native addon. */
const hasSqlite = process.getBuiltinModule?.('node:sqlite') !== undefined;

test('a storage reports that its native addon was bundled, and works once the addon is installed beside the bundle', async () => {
  const inFiles = opening('@synod/storage-file', 'fileStorage');
  expect(await printedBy(inFiles)).toMatch(
    hasSqlite ? /^opened/ : /^NO_LOCK .*data\/LOCK cannot be locked: fs-native-extensions cannot find its binary, because it was bundled/,
  );
  expect(await printedBy(inFiles, 'fs-native-extensions')).toMatch(/^opened/);
  expect(await printedBy(opening('@synod/storage-level', 'levelStorage'), 'fs-native-extensions')).toMatch(
    /^NO_ADDON .*classic-level failed to load: .* optional dependency.* --external:classic-level/,
  );
});

test('the ZeroMQ transport reports a bundled native addon, and loads an installed one', async () => {
  const program = `import('@synod/transport-zmq')
    .then(({ zmqTransport }) => console.log('loaded', typeof zmqTransport), ({ code, message }) => console.log(code, message));`;
  expect(await printedBy(program)).toMatch(/^NO_ADDON zmqTransport: zeromq failed to load: .* install zeromq/);
  expect(await printedBy(program, 'zeromq')).toMatch(/^loaded/);
});
