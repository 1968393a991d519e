import type { ClosedOperatorStatus } from '../status/status.js';
import { bytesText } from '../text/format.js';
import type { AdminAddress } from '../view/admin-address.js';
import { CliError, isTransient, usageError } from '../view/cli-error.js';
import type { StatusSuccess } from '../view/single-cluster.js';
import type { Command } from './command-interface.js';
import { interruptible } from './interrupt.js';
import { backupPath, download, fetchRunningNodes, noneRunning } from './requests.js';

/** Max time in ms to wait for the first byte of a backup. The node consults its peers before it sends anything, which takes up to 10 s. */
const FIRST_BYTE_TIMEOUT_MS = 15_000;
/** Max time in ms without data while downloading a backup, after which the node counts as unreachable. */
const IDLE_TIMEOUT_MS = 30_000;
/** Min interval in ms between progress updates. */
const PROGRESS_INTERVAL_MS = 500;

export const backup: Command = {
  usage: 'backup FILE|FOLDER [--keep N]',
  summary: 'writes the state of all groups to a file, while the cluster keeps serving',
  help: `The backup contains everything that was acknowledged before it started. The file gets its name only once it is complete and verified, so a
failed backup leaves the previous one intact. In a folder, the file is named after the cluster and the time.

  synod backup shop.backup
  synod backup /var/backups/synod --keep 7      nightly from cron: keeps the newest seven

Groups without a log (registers, a single decree) cannot be backed up this way: select the other groups with --group.

"synod restore" explains how to restore a cluster from it.`,
  options: ['at', 'token', 'group', 'keep', 'json', 'help'],
  words: 1,
  run: async ({ places: addresses, token, words: [path], values, print }) => {
    if (path === undefined) throw usageError('backup: specify a file or folder, such as "synod backup shop.backup"');
    const keep = values.keep === undefined ? undefined : Number(values.keep);
    if (keep !== undefined && !(Number.isInteger(keep) && keep > 0)) throw usageError('--keep needs a positive integer');
    // Import lazily: only this command needs the library itself, which is slow to load.
    const { deleteOld, fileFor, writeChecked } = await import('./backup-file.js');
    const writeFrom = async ({ place: address, status: { node, cluster = 'synod' } }: StatusSuccess) => {
      const file = await fileFor(path, cluster, keep !== undefined);
      const answer = await download(address, backupPath(values.group ?? []), { token, within: FIRST_BYTE_TIMEOUT_MS });
      answer.setTimeout(IDLE_TIMEOUT_MS, () =>
        answer.destroy(Object.assign(new Error('the node stopped sending'), { code: 'ECONNRESET' })),
      );
      const size = await interruptible((interrupted) => {
        interrupted.addEventListener('abort', () => answer.destroy(new Error('it was interrupted; existing files are unchanged')));
        return writeChecked(file, answer, progressReporter());
      });
      return { file, size, node, cluster };
    };
    const { file, size, node, cluster } = await withFailover(addresses, writeFrom);
    const kept: { readonly name: string; readonly reason: string }[] = [];
    const deleted = keep === undefined ? [] : await deleteOld(file, cluster, keep, (name, reason) => kept.push({ name, reason }));
    if (values.json) print(JSON.stringify({ file, bytes: size, cluster, node, deleted, ...(kept.length > 0 && { kept }) }));
    else {
      print(
        `${file} contains cluster ${cluster}, as read from node ${node}: ${bytesText(size)}${deleted.length > 0 ? `; deleted ${deleted.join(', ')}` : ''}`,
      );
      for (const { name, reason } of kept) print(`kept ${name}, because ${reason}. Delete it once you no longer need it`);
    }
  },
};

/**
 * Calls `write` to download and save a backup from one node. If that node goes away before it has sent the whole backup, calls `write`
 * again with another node.
 */
const withFailover = async <Written>(
  addresses: readonly AdminAddress[],
  write: (source: StatusSuccess) => Promise<Written>,
): Promise<Written> => {
  const failedNodes: string[] = [];
  for (let lastError: CliError | undefined; ;) {
    const source = await pickBackupSource(addresses, failedNodes).catch((error) => {
      throw lastError ?? error;
    });
    try {
      return await write(source);
    } catch (error) {
      if (!(error instanceof CliError) || !isTransient(error)) throw error;
      lastError = error;
      failedNodes.push(source.status.node);
    }
  }
};

/** Picks a running node to take the backup from, preferring one that leads no group and so has less load. */
const pickBackupSource = async (addresses: readonly AdminAddress[], failedNodes: readonly string[]): Promise<StatusSuccess> => {
  const running = (await fetchRunningNodes(addresses)).filter(({ status }) => !failedNodes.includes(status.node));
  const leads = ({ node, groups }: ClosedOperatorStatus): boolean => Object.values(groups).some(({ leader }) => leader === node);
  const found = running.find(({ status }) => !leads(status)) ?? running[0];
  if (found === undefined) throw noneRunning();
  return found;
};

/** Returns a callback that shows the number of bytes received, if stderr is a terminal. */
const progressReporter = (): ((bytes: number) => void) => {
  let shownAt = Date.now();
  return (bytes) => {
    if (!process.stderr.isTTY || Date.now() - shownAt < PROGRESS_INTERVAL_MS) return;
    shownAt = Date.now();
    process.stderr.write(`\r${bytesText(bytes)} \x1b[K\r`);
  };
};
