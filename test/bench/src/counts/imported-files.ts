import { execFile } from 'node:child_process';
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

const ROOT = new URL('../../../../', import.meta.url);

/** The tests preload a module that replaces dependencies with bundles, which would lower the count. */
const env = { ...process.env, NODE_OPTIONS: undefined };

const evaluate = async (program: string, cwd: string): Promise<string> =>
  (await promisify(execFile)(process.execPath, ['--input-type=module', '--eval', program], { cwd, env })).stdout;

/** Lays out the published package in `directory`, with this checkout's dependencies, and counts the files that a program loads from both. */
export const countImportedFiles = async (directory: string): Promise<number> => {
  const synod = join(directory, 'node_modules', 'synod');
  await evaluate(
    `import { bundlePackages } from '${new URL('scripts/distribution/packages.js', ROOT)}';
    import { stageSynod } from '${new URL('scripts/distribution/stage.js', ROOT)}';
    stageSynod({ packages: await bundlePackages(), to: ${JSON.stringify(synod)} });`,
    fileURLToPath(ROOT),
  );
  symlinkSync(fileURLToPath(new URL('node_modules', ROOT)), join(synod, 'node_modules'), 'junction');
  const count = await evaluate(
    `import 'synod';
    import 'synod/transport-tcp';
    import 'synod/storage-file';
    import { Session } from 'node:inspector';
    const urls = [];
    const session = new Session();
    session.connect();
    session.on('Debugger.scriptParsed', ({ params }) => urls.push(params.url));
    session.post('Debugger.enable');
    process.stdout.write(String(urls.filter((url) => url.includes('/node_modules/')).length));`,
    directory,
  );
  return Number(count);
};
