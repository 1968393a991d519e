import { randomUUID } from 'node:crypto';
import { connect } from '../load-driver.js';
import type { ImportProgress } from './api.js';
import { withTransactionErrors } from './convert-driver-errors.js';
import { type Definition, ImportSource } from './import-source.js';
import type { ImportTarget } from './import-target.js';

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

const copy = async (source: ImportSource, target: ImportTarget, onProgress?: (progress: ImportProgress) => void): Promise<void> => {
  const totalRows = await source.validate();
  const id = randomUUID();
  const tables = source.definitionsOf('table', 'virtual').map(({ name, type }) => ({ name, isVirtual: type === 'virtual' }));
  const create = (...types: Definition['type'][]) => source.definitionsOf(...types).map(({ sql }) => ({ sql }));
  await target.send({ kind: 'begin', id, tables, steps: create('table', 'virtual') });
  let rows = 0;
  for (const { name } of tables)
    for (const batch of source.batchesOf(name)) {
      await target.send({ kind: 'rows', id, steps: [batch] });
      rows += batch.rows.length;
      onProgress?.({ table: name, rows, totalRows });
    }
  // Build the indexes after the rows. Each transaction would otherwise rewrite index pages all over the file.
  for (const step of create('index')) await target.send({ kind: 'index', id, steps: [step] });
  // Create triggers after the rows, which already include their effects.
  await target.send({ kind: 'finish', id, steps: [...source.settings(), ...create('view', 'trigger')] });
};
