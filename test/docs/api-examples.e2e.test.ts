import { execFile } from 'node:child_process';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { runningNatsServer } from '../support/nats-server.js';
import { freeAddresses } from '../support/sockets.js';
import { API_EXAMPLES, API_SOURCES } from './api-examples.js';
import { GENERATED } from './blocks.js';

const FOLDER = join(GENERATED, '../api-examples');
const LOOPBACK = /127\.0\.0\.1:7\d{3}/g;
/** A line of the log of `runNode`. */
const LOG_LINE = /^node a: .*\n/gm;

// `code.e2e.test.ts` type-checks them, together with the manual.
test('every example of the API reference and the home page prints the output that is shown', async () => {
  expect(API_EXAMPLES.length).toBeGreaterThan(30);
  const nats = await runningNatsServer();
  const fixed = [...new Set(API_SOURCES.flatMap(([, code]) => code.match(LOOPBACK) ?? []))];
  const free = await freeAddresses(fixed.length);

  rmSync(FOLDER, { recursive: true, force: true });
  // Each example has its own working directory. One process runs them all, since loading Synod takes longer than an example does.
  for (const { name } of API_EXAMPLES) mkdirSync(join(FOLDER, name), { recursive: true });
  for (const [file, source] of API_SOURCES) {
    const local = source.replace(LOOPBACK, (address) => free[fixed.indexOf(address)] as string).replace('nats://127.0.0.1:4222', nats.url);
    writeFileSync(join(FOLDER, file), local);
  }
  // `runNode` ends the process, so its example is the last.
  const examples = API_EXAMPLES.toSorted((a, b) => Number(a.name === 'runNode') - Number(b.name === 'runNode'));
  const steps = examples.map(
    ({ name }) => `console.log('# ${name}');\nprocess.chdir('../${name}');\nawait import('./example-${name}.ts');\n`,
  );
  writeFileSync(join(FOLDER, 'all.js'), steps.join(''));

  const { stdout } = await promisify(execFile)(process.execPath, ['../all.js'], {
    cwd: join(FOLDER, 'home'),
    env: {
      ...process.env,
      FORCE_COLOR: '0',
      NODE_ENV: 'test',
      KUBERNETES_SERVICE_HOST: '',
      SYNOD_DATA: join(FOLDER, 'data'),
      SYNOD_OPERATOR: '127.0.0.1:0',
    },
    timeout: 5 * 60_000,
  });
  expect(stdout.replace(LOG_LINE, '')).toBe(examples.map(({ name, output }) => `# ${name}\n${output}`).join(''));
});
