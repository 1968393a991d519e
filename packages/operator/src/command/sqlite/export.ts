import { createReadStream } from 'node:fs';
import type { Readable } from 'node:stream';
import { oneLine } from '@synod/core/internal/text';
import type { Exported } from '@synod/sqlite';
import { bytesText } from '../../text/format.js';
import type { AdminAddress } from '../../view/admin-address.js';
import { CliError, isTransient, usageError } from '../../view/cli-error.js';
import type { Command, Invocation } from '../command-interface.js';
import { decryptedBackup, KEY_HELP } from '../decrypted-backup.js';
import { interruptible } from '../interrupt.js';
import { download, exportPath, transferInterrupted } from '../requests.js';
import { asCliError, interruptedError } from './file-errors.js';
import { ProgressLine } from './progress-line.js';
import { findReplicas } from './remote-database.js';

/**
 * Time in ms without data after which an export gives up on a node. It allows for the up to 10 s in which the node consults its peers
 * before it sends the first byte.
 */
const IDLE_TIMEOUT_MS = 30_000;

/**
 * A function that extracts a database from the bytes of a backup, and writes it to the output file. `label` names the backup in messages.
 */
type Write = (bytes: AsyncIterable<Uint8Array>, label: string, database: string | undefined) => Promise<Exported>;

export const sqliteExport: Command = {
  usage: 'sqlite export FILE [--from BACKUP]',
  summary: 'writes a database to a new, ordinary SQLite file',
  help: `The file holds one consistent state, with every transaction that was acknowledged before the export began. The nodes keep serving. The
file gets its name only when it is complete and checked, and is never encrypted.

  synod sqlite export shop.sqlite
  synod sqlite export shop.sqlite --from shop.backup      needs no node

${KEY_HELP}`,
  options: ['at', 'token', 'database', 'from', 'json', 'help'],
  words: 1,
  run: async (call) => {
    const { values, words } = call;
    const [path] = words;
    if (path === undefined) throw usageError('sqlite export: name the new file, such as "synod sqlite export shop.sqlite"');
    if (values.from !== undefined && values.at !== undefined) throw usageError('sqlite export: pass either --from or --at');
    // Import lazily, so that no other command loads SQLite.
    const { exportFile } = await import('@synod/sqlite');
    const progress = new ProgressLine(call.printError);
    const write: Write = (bytes, label, database) =>
      exportFile(bytes, path, {
        label,
        database,
        onProgress: (written) => progress.show(`${bytesText(written)} written`),
        onCheck: (size) => progress.announceCheck(size),
      });
    try {
      const { database, bytes } = await (values.from === undefined ? fromCluster(call, write) : fromFile(call, values.from, write)).finally(
        () => progress.clear(),
      );
      call.print(
        values.json ? JSON.stringify({ file: path, database, bytes }) : `exported ${oneLine(database)} to ${path}: ${bytesText(bytes)}`,
      );
    } catch (error) {
      throw asCliError(error, (reason) => `nothing was exported: ${reason}`);
    }
  },
};

/**
 * Calls `read`, which exports a database from the backup in `stream`, and then closes the stream. Ctrl-C makes the stream fail, so that the
 * partial output file is deleted.
 */
const consume = (stream: Readable, read: () => Promise<Exported>): Promise<Exported> =>
  interruptible((interrupted) => {
    // Prevent an unhandled 'error' event if the stream fails before `read` starts to consume it. `read` still receives the error.
    stream.on('error', () => {});
    interrupted.addEventListener('abort', () => stream.destroy(interruptedError()));
    return read().finally(() => stream.destroy());
  });

/**
 * Exports a database from an online backup of the first node that has a replica of it. Starts over with the next such node whenever one
 * goes away.
 */
const fromCluster = async (call: Invocation, write: Write): Promise<Exported> => {
  const { database, places: addresses } = await findReplicas(call);
  const fromNode = async (address: AdminAddress): Promise<Exported> => {
    const response = await download(address, exportPath([database]), { token: call.token, within: IDLE_TIMEOUT_MS });
    const connectionLost = transferInterrupted(address);
    response.setTimeout(IDLE_TIMEOUT_MS, () => response.destroy(connectionLost));
    return consume(response, () => write(response, `the backup from ${address.text}`, database)).catch((error: NodeJS.ErrnoException) => {
      throw error.code === 'ECONNRESET' || error.code === 'BACKUP_TRUNCATED' ? connectionLost : error;
    });
  };
  const [first, ...others] = addresses;
  return others.reduce(
    (attempt, address) =>
      attempt.catch((error: unknown) => (error instanceof CliError && isTransient(error) ? fromNode(address) : Promise.reject(error))),
    fromNode(first),
  );
};

const fromFile = (call: Invocation, backup: string, write: Write): Promise<Exported> => {
  const stream = createReadStream(backup);
  return consume(stream, () => write(decryptedBackup(stream, backup, call.env), backup, call.values.database)).catch((error) => {
    // The backup lacks the database, or has several and none was named.
    throw error.code === 'SQLITE_MISUSE' ? usageError(error.message, error.code) : error;
  });
};
