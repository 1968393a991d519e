import { statSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { Directory } from '../../../packages/sqlite/dist/directory.js';
import { connect } from '../../../packages/sqlite/dist/driver.js';
import { directory } from '../../support/machine.js';
import { buildDriver } from './driver.js';

beforeAll(buildDriver, 600_000);

const MEGABYTES = 8;

test('what is committed gets into the file by a thread, and not by commits', async () => {
  const place = await directory();
  const db = new Directory(place).begin('CREATE TABLE items (what BLOB)', () => ({ time: 0, random: () => 0 }));
  onTestFinished(() => db.close());
  const path = join(place, '1.sqlite');
  const write = (slot: number): void => {
    db.call(
      slot,
      (tables) => {
        tables.prepare('INSERT INTO items VALUES (zeroblob(1000000))').run();
        return new Uint8Array();
      },
      (error) => {
        throw error;
      },
    );
    db.commit();
  };
  for (let slot = 0; slot < MEGABYTES; slot++) write(slot);
  expect(statSync(path).size).toBeLessThan(1e6);
  await expect.poll(() => statSync(path).size, { timeout: 60_000 }).toBeGreaterThan(MEGABYTES * 1e6);
  write(MEGABYTES);
  const reader = connect(path, { readonly: true });
  expect(reader.prepare('SELECT count(*) FROM items').pluck().get()).toBe(MEGABYTES + 1);
  reader.close();
});
