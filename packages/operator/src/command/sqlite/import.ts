import { statSync } from 'node:fs';
import { oneLine } from '@synod/core/internal/text';
import { countText } from '../../text/format.js';
import { usageError } from '../../view/cli-error.js';
import type { Command } from '../command-interface.js';
import { interruptible } from '../interrupt.js';
import { asCliError, interruptedError } from './file-errors.js';
import { ProgressLine } from './progress-line.js';
import { RemoteDatabase } from './remote-database.js';

export const sqliteImport: Command = {
  usage: 'sqlite import FILE',
  summary: 'copies an SQLite file into an empty database',
  help: `The nodes must have a secret or a token, and the application must not have created its tables yet. The file is read on this
machine, as of the start of the import, and is checked before anything is written.

  synod sqlite import app.sqlite

Until the import has finished, its tables refuse other writes. If it is interrupted, run it again: it drops those tables and starts over.`,
  options: ['at', 'token', 'database', 'json', 'help'],
  words: 1,
  run: async (call) => {
    const [path] = call.words;
    if (path === undefined) throw usageError('sqlite import: name the file, such as "synod sqlite import app.sqlite"');
    if (!isFile(path)) throw usageError(`there is no file ${path}; name an SQLite file on this machine`, 'SQLITE_CANTOPEN');
    const remote = await RemoteDatabase.connect(call);
    const { name: database, maxBytes } = remote.info;
    // Import lazily, so that no other command loads SQLite.
    const { importRemotely } = await import('@synod/sqlite/internal');
    const progress = new ProgressLine(call.printError);
    let [rows, hasStarted] = [0, false];
    // Ctrl-C is handled only during requests, so that it ends the synchronous check of a large file at once.
    const send = (request: Uint8Array): Promise<void> =>
      interruptible(async (interrupted) => {
        await remote.import(request, interrupted).catch((error: unknown) => {
          throw interrupted.aborted ? interruptedError() : error;
        });
        hasStarted = true;
        if (interrupted.aborted) throw interruptedError();
      });
    try {
      progress.announceCheck(statSync(path).size);
      await importRemotely(path, { maxBytes, send }, (step) => {
        ({ rows } = step);
        const percent = Math.floor((100 * rows) / step.totalRows);
        progress.show(`${percent}%: ${countText(rows)} of ${countText(step.totalRows)} rows, table ${oneLine(step.table)}`);
      });
    } catch (error) {
      throw asCliError(error, (reason) =>
        hasStarted ? `the import stopped after ${countText(rows)} rows: ${reason}. Run it again to start over` : `${path}: ${reason}`,
      );
    } finally {
      progress.clear();
    }
    call.print(call.values.json ? JSON.stringify({ file: path, database, rows }) : `imported ${countText(rows)} rows into ${database}`);
  },
};

const isFile = (path: string): boolean => {
  try {
    return statSync(path).isFile();
  } catch {
    return false;
  }
};
