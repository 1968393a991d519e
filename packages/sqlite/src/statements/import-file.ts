import { randomUUID } from 'node:crypto';
import { connect } from '../load-driver.js';
import type { ImportProgress } from './api.js';
import { withTransactionErrors } from './convert-driver-errors.js';
import { type Definition, ImportSource } from './import-source.js';
import { type ImportStep, type ImportTarget, requireUnchanged } from './import-target.js';
import { SWAP_SQL } from './staging-table.js';

/**
 * Copies an SQLite file into an empty database through the log, with bounded memory. It replaces an import that has not finished. Rejects
 * with `TransactionError`, or with the errors of `target`.
 */
export const importFile = (path: string, target: ImportTarget, onProgress?: (progress: ImportProgress) => void): Promise<void> =>
  withTransactionErrors(async () => {
    const file = connect(path, { readonly: true });
    try {
      file.exec('BEGIN');
      await copy(new ImportSource(file, target.maxBytes), target, onProgress);
    } finally {
      file.close();
    }
  });

const swapStep = (pairs: readonly (readonly [string, string])[]): ImportStep => ({
  sql: SWAP_SQL,
  rows: pairs.map(([a, b]) => ({ a, b })),
});

const copy = async (source: ImportSource, target: ImportTarget, onProgress?: (progress: ImportProgress) => void): Promise<void> => {
  const totalRows = await source.validate();
  const id = randomUUID();
  const tables = source.definitionsOf('table', 'virtual').map(({ name, type }) => ({ name, isVirtual: type === 'virtual' }));
  const create = (...types: Definition['type'][]) => source.definitionsOf(...types).map(({ sql }) => ({ sql }));
  const stagingTables = [...source.stagingTables.values()];
  await target.send({
    kind: 'begin',
    id,
    tables: [...tables, ...stagingTables.map(({ name }) => ({ name, isVirtual: false }))],
    steps: [...create('table', 'virtual'), ...stagingTables.map(({ sql }) => ({ sql }))],
  });
  let rows = 0;
  for (const { name, sql: definition } of source.definitionsOf('table', 'virtual')) {
    const staging = source.stagingTables.get(name);
    for (const batch of source.batchesOf(name, staging)) {
      await target.send({ kind: 'rows', id, steps: [batch] });
      rows += batch.rows.length;
      onProgress?.({ table: name, rows, totalRows });
    }
    if (staging === undefined) continue;
    for (const { sql } of staging.indexes) await target.send({ kind: 'index', id, steps: [{ sql }] });
    const swap = swapStep([[name, staging.name], ...staging.indexes.map((index) => [index.original, index.name] as const)]);
    // A swap would corrupt the database if the application had altered the table, or added an index.
    const steps = [requireUnchanged(name, definition), swap];
    // The DROP also makes other connections reload the schema.
    await target.send({ kind: 'index', id, steps: [...steps, { sql: `DROP TABLE ${staging.name}` }] });
  }
  // Build the indexes after the rows. Each transaction would otherwise rewrite index pages all over the file.
  for (const step of create('index')) await target.send({ kind: 'index', id, steps: [step] });
  // Create triggers after the rows, which already include their effects.
  await target.send({ kind: 'finish', id, steps: [...source.settings(), ...create('view', 'trigger')] });
};
