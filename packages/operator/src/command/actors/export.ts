import { createReadStream } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { countText } from '../../text/format.js';
import { usageError } from '../../view/cli-error.js';
import type { Command, Invocation } from '../command-interface.js';
import { decryptedBackup, KEY_HELP } from '../decrypted-backup.js';
import { download, exportPath, transferInterrupted } from '../requests.js';
import { asCliError } from '../sqlite/file-errors.js';
import { ProgressLine } from '../sqlite/progress-line.js';
import { jsonLine, printLines } from './output.js';
import { findActorReplicas } from './remote-actors.js';

/** Time in ms without data after which an export gives up on a node. The node first consults its peers, which takes up to 10 s. */
const IDLE_TIMEOUT_MS = 30_000;

/** Prints the durable actors in a backup, no faster than standard output is read. */
const printRecords = async (call: Invocation, label: string, bytes: AsyncIterable<Uint8Array>): Promise<void> => {
  // Import lazily, so that no other command loads the package.
  const { exportActors } = await import('@synod/durable-actors/internal');
  const progress = new ProgressLine(call.printError);
  let printed = 0;
  try {
    for await (const records of exportActors(label, bytes, call.values.group ?? [])) {
      await printLines(call, records.map(jsonLine));
      printed += records.length;
      if (!process.stdout.isTTY) progress.show(`${countText(printed)} records written`);
    }
  } catch (error) {
    throw asCliError(error, (reason) => `${printed === 0 ? 'nothing was exported' : 'the export is incomplete'}: ${reason}`);
  } finally {
    progress.clear();
  }
};

/** Yields the body of a response. The idle timeout does not run while a slow reader of the output holds the export back. */
async function* bodyOf(response: IncomingMessage, connectionLost: Error): AsyncGenerator<Uint8Array> {
  const startTimeout = (): NodeJS.Timeout => setTimeout(() => response.destroy(connectionLost), IDLE_TIMEOUT_MS);
  let timeout = startTimeout();
  try {
    for await (const chunk of response) {
      clearTimeout(timeout);
      yield chunk;
      timeout = startTimeout();
    }
  } catch {
    throw connectionLost;
  } finally {
    clearTimeout(timeout);
  }
}

const fromCluster = async (call: Invocation): Promise<void> => {
  const replicas = await findActorReplicas(call);
  const [{ address }] = replicas;
  const path = exportPath(new Set(replicas.map(({ group }) => group)));
  const response = await download(address, path, { token: call.token, within: IDLE_TIMEOUT_MS });
  await printRecords(call, `the backup from ${address.text}`, bodyOf(response, transferInterrupted(address)));
};

/** Opens the file only once it is read, so that its errors reach the reader. */
async function* fileBytes(path: string): AsyncGenerator<Uint8Array> {
  yield* createReadStream(path);
}

export const actorsExport: Command = {
  usage: 'actors export [--from BACKUP]',
  summary: 'prints one consistent snapshot of all actors, as JSON lines',
  help: `It includes states, histories, messages, timers, tasks and dead letters. The nodes keep serving. The output is never encrypted, and is
complete only if its last line has the type "end".

  (umask 077; synod actors export > actors.jsonl)
  synod actors export --from shop.backup      needs no node

${KEY_HELP}`,
  options: ['at', 'token', 'group', 'from', 'json', 'help'],
  words: 0,
  run: async (call) => {
    const { from, at } = call.values;
    if (from !== undefined && at !== undefined) throw usageError('actors export: pass either --from or --at');
    await (from === undefined ? fromCluster(call) : printRecords(call, from, decryptedBackup(fileBytes(from), from, call.env)));
  },
};
