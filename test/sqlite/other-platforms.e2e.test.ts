import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { DirectoryStore } from '../../packages/sqlite/dist/directory-store.js';
import { driverModule, useDriverModule } from '../../packages/sqlite/dist/load-driver.js';
import { directory } from '../support/machine.js';
import { simulatePlatform, simulateVirusScanner } from '../support/other-platforms.js';
import { execute, openerOf } from './execute.js';

const opener = openerOf('CREATE TABLE items (content BLOB)');

// Linux has no F_FULLFSYNC, so a wrapper of the driver records which kind of sync SQLite would choose on macOS.
test('the checkpoints of the node and of its worker thread flush the drive on macOS', async () => {
  const folder = await directory();
  const [wrapper, record, driver] = [join(folder, 'driver.cjs'), join(folder, 'record'), driverModule()];
  writeFileSync(
    wrapper,
    `module.exports = class extends require(${JSON.stringify(driver)}) {
      exec(sql) {
        if (sql.includes('wal_checkpoint('))
          require('node:fs').appendFileSync(${JSON.stringify(record)}, this.pragma('checkpoint_fullfsync', { simple: true }) + '\\n');
        return super.exec(sql);
      }
    };`,
  );
  useDriverModule(wrapper);
  onTestFinished(() => useDriverModule(driver));
  const db = new DirectoryStore(join(folder, 'data')).create(opener);
  onTestFinished(() => db.close());
  expect(db.connection.pragma('checkpoint_fullfsync', { simple: true })).toBe(1);
  execute(db, 0, (tables) => tables.prepare('INSERT INTO items VALUES (zeroblob(20000000))').run());
  await expect.poll(() => existsSync(record) && readFileSync(record, 'utf8')).toMatch(/\n$/);
  expect(readFileSync(record, 'utf8')).toMatch(/^(1\n)+$/);
});

test('on Windows, a database is received although a virus scanner blocks each rename and deletion once', async () => {
  const folder = await directory();
  const [source, target] = [new DirectoryStore(join(folder, 'source')), new DirectoryStore(join(folder, 'target'))];
  const original = source.create(opener);
  onTestFinished(() => original.close());
  execute(original, 0, (tables) => tables.prepare("INSERT INTO items VALUES ('tea')").run());
  const chunks = Array.from(source.pagesOf(original), (chunk) => Uint8Array.from(chunk));

  simulatePlatform('win32');
  const blocked = simulateVirusScanner(join(folder, 'target'));
  // The next transfer deletes the file of this one.
  target.receiveSnapshot().add(chunks[0] as Uint8Array);
  const receiver = target.receiveSnapshot();
  for (const chunk of chunks) receiver.add(chunk);
  const received = receiver.open(opener);
  onTestFinished(() => received.close());

  expect(received.connection.prepare('SELECT content FROM items').pluck().all()).toEqual(['tea']);
  expect(readdirSync(join(folder, 'target')).filter((name) => name.endsWith('.part'))).toEqual([]);
  expect([...blocked].sort()).toEqual(['renameSync', 'rmSync']);
});
