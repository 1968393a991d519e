import { bytesText, formatList, groupsText } from '../text/format.js';
import { CliError, isTransient, usageError } from '../view/cli-error.js';
import { viewOf } from '../view/cluster-view.js';
import { fetchMemberStatuses } from '../view/fetch-member-statuses.js';
import type { ClusterBackup } from './cluster-backup.js';
import type { Command, Invocation } from './command-interface.js';
import { interruptible } from './interrupt.js';
import { noneRunning } from './requests.js';
import { groupsIn } from './select-groups.js';

/** Min interval in ms between progress updates. */
const PROGRESS_INTERVAL_MS = 500;

export const backup: Command = {
  usage: 'backup FILE|FOLDER|- [--keep N]',
  summary: 'writes the state of all groups to a file, while the cluster keeps serving',
  help: `The backup contains everything that was acknowledged before it started. The file gets its name only once it is complete and verified, so a
failed backup leaves the previous one intact. It replaces only an older backup of the same cluster. In a folder, the file is named after
the cluster and the time. The backup is encrypted if the nodes' storage is, and this command needs no key.

  synod backup shop.backup
  synod backup /var/backups/synod --keep 7      nightly from cron: keeps the newest seven
  synod backup - | gzip > shop.backup.gz        standard output; check the exit code of synod

Groups without a log (registers, a single decree) cannot be backed up this way: select the other groups with --group.

"synod restore" explains how to restore a cluster from it.`,
  options: ['at', 'token', 'group', 'keep', 'json', 'help'],
  words: 1,
  run: async (call) => {
    const { words, values, print, printError } = call;
    const [path] = words;
    if (!path) throw usageError('backup: specify a file or folder, such as "synod backup shop.backup"');
    const keep = values.keep === undefined ? undefined : Number(values.keep);
    if (keep !== undefined && !(Number.isInteger(keep) && keep > 0)) throw usageError('--keep needs a positive integer');
    // Import lazily: only this command needs the library itself, which is slow to load.
    const { checkTarget, deleteOld, fileFor, writeChecked, writeToOutput } = await import('./backup-file.js');
    if (path === '-') {
      if (keep !== undefined || values.json) throw usageError('backup: "-" is standard output, so --keep and --json do not apply');
      const output = call.output();
      if (output.isTTY) throw usageError('backup: standard output is a terminal. Redirect it, or name a file');
      const { result: size, summary } = await withFailover(call, (bytes) => writeToOutput(output, bytes, progressReporter()));
      return printError(`the output contains ${summary}: ${bytesText(size)}`);
    }
    await checkTarget(path, keep !== undefined);
    const { result, summary, cluster, nodes } = await withFailover(call, async (bytes, cluster) => {
      const file = await fileFor(path, cluster);
      return { file, size: await writeChecked(file, bytes, progressReporter()) };
    });
    const { file, size } = result;
    const kept: { readonly name: string; readonly reason: string }[] = [];
    const deleted = keep === undefined ? [] : await deleteOld(file, cluster, keep, (name, reason) => kept.push({ name, reason }));
    if (values.json) print(JSON.stringify({ file, bytes: size, cluster, node: nodes[0], deleted, ...(kept.length > 0 && { kept }) }));
    else {
      print(`${file} contains ${summary}: ${bytesText(size)}${deleted.length > 0 ? `; deleted ${deleted.join(', ')}` : ''}`);
      for (const { name, reason } of kept) print(`kept ${name}, because ${reason}. Delete it once you no longer need it`);
    }
  },
};

/** Calls `write` to save a backup. If a node goes away before it has sent its groups, calls `write` again without that node. */
const withFailover = async <Result>(call: Invocation, write: (bytes: AsyncIterable<Uint8Array>, cluster: string) => Promise<Result>) => {
  const failedNodes: string[] = [];
  for (let lastError: CliError | undefined; ;) {
    const { download, cluster } = await planBackup(call, failedNodes).catch((error) => {
      throw lastError ?? error;
    });
    try {
      const result = await interruptible((interrupted) => write(download.bytes(interrupted), cluster));
      const nodes = [...new Set(download.nodes)];
      const contents = call.values.group === undefined ? `cluster ${cluster}` : `${groupsText(call.values.group)} of cluster ${cluster}`;
      return { result, cluster, nodes, summary: `${contents}, as read from ${nodes.length === 1 ? 'node' : 'nodes'} ${formatList(nodes)}` };
    } catch (error) {
      if (!(error instanceof CliError) || !isTransient(error)) throw error;
      lastError = error;
      failedNodes.push(...download.nodes.slice(-1));
    }
  }
};

const planBackup = async (
  { places, token, values }: Invocation,
  failedNodes: readonly string[],
): Promise<{ readonly download: ClusterBackup; readonly cluster: string }> => {
  const answers = await fetchMemberStatuses(places);
  const sources = answers.flatMap((answer) =>
    'status' in answer && answer.status.state === 'running' && !failedNodes.includes(answer.status.node) ? answer : [],
  );
  const [first] = sources;
  if (first === undefined) throw noneRunning();
  const view = viewOf(answers);
  const { ClusterBackup } = await import('./cluster-backup.js');
  const download = new ClusterBackup({
    sources,
    isGiven: ({ place }) => places.some(({ text }) => text === place.text),
    knownGroups: view.groups.map(({ name }) => name),
    groups: values.group && groupsIn(view, values.group).map(({ name }) => name),
    token,
  });
  return { download, cluster: first.status.cluster ?? 'synod' };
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
