import assert from 'node:assert/strict';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Container } from 'inversify';
import { BackupArchive } from '../../../packages/core/dist/deployment/backup-archive.js';
import { GROUP_NAME, NODE_IDENTITY, STORAGE } from '../../../packages/core/dist/wiring/injection-tokens.js';
import { PROTOCOL } from '../../../packages/core/dist/wiring/protocol.js';
import { OriginalLogs } from '../../../packages/storage-level/dist/original-logs.js';
import type { Workload } from '../workload.js';

/** A workload that writes one file, which must be whole once `save` has returned. */
const fileWorkload = (name: string, save: (directory: string) => unknown): Workload<string, string | undefined> => ({
  async run(directory, acknowledge) {
    await save(directory);
    acknowledge(readFileSync(join(directory, name), 'hex'));
  },
  recover: async (directory) => (existsSync(join(directory, name)) ? readFileSync(join(directory, name), 'hex') : undefined),
  check: (contents, [acknowledged = contents]) => assert.equal(contents, acknowledged, `${name} is lost`),
});

/** Saves an outvoted state, which a snapshot may replace afterwards. */
export const savedStateWorkload = fileWorkload('state/ledger@replaced/slot-7.backup', (directory) => {
  const container = new Container();
  container.bind<unknown>(STORAGE).toConstantValue({ stateDirectory: join(directory, 'state') });
  container.bind<unknown>(NODE_IDENTITY).toConstantValue({ cluster: 'shop', self: 'a' });
  container.bind<unknown>(GROUP_NAME).toConstantValue('ledger');
  container.bind<unknown>(PROTOCOL).toConstantValue({ name: 'multi-paxos' });
  const state = { next: 7, logTime: 1000, isDisputed: true, chunks: () => [Buffer.from('the outvoted state')] };
  return [...new BackupArchive(container).save(state, 1000)];
});

/** Saves a log that LevelDB has deleted although it could not read it. */
export const originalLogWorkload = fileWorkload('000003.log.original', async (directory) => {
  const log = join(directory, '000003.log');
  writeFileSync(log, 'damaged records');
  const logs = await OriginalLogs.read(directory);
  rmSync(log);
  await logs.saveDeleted({ ...console, warn: () => {}, error: assert.fail });
});
