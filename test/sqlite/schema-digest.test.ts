import { expect, test } from 'vitest';
import { connect } from '../../packages/sqlite/dist/load-driver.js';
import { readSchema } from '../../packages/sqlite/dist/schema-catalog.js';
import { schemaDigest } from '../../packages/sqlite/dist/schema-digest.js';

test('a schema with a full-text table has the digest that it had with SQLite 3.54', () => {
  const db = connect(':memory:');
  db.exec('CREATE VIRTUAL TABLE notes USING fts5(text); CREATE TABLE files (files BLOB)');
  expect(schemaDigest(readSchema(db))).toBe(3915643395);
  db.close();
});
