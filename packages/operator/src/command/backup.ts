import type { OperatorStatus } from '../door/status.js';
import { look } from './cluster/look.js';
import type { Command } from './command.js';
import { interruptible } from './interrupt.js';
import type { Place } from './place.js';
import { calledWrongly, EXIT, isPassing, Problem } from './problem.js';
import { ask, jsonFrom } from './request.js';
import { bytesText } from './words.js';

/** Timeout in ms for the first byte. The node first consults its peers, which takes up to 10 s. */
const WITHIN = 15_000;
/** Idle timeout in ms, after which the node counts as gone. */
const SILENCE = 30_000;
/** Min interval in ms between progress updates. */
const TELL_EVERY = 500;

/** The `synod backup` command, which writes an online backup of a cluster to a file. */
export const backup: Command = {
  usage: 'backup FILE|FOLDER [--keep N]',
  summary: 'writes all that the groups hold into a file, while all serve',
  help: `All that was acknowledged before it began is in it. The file gets its name only when it is whole and checked, so the last backup stays if this one
fails. In a folder it is named after the cluster and the time.

  synod backup shop.backup
  synod backup /var/backups/synod --keep 7      each night, by cron: the newest seven stay

Groups without a log (registers, a single decree) have no such backup: then name the others by --group.

"synod restore" says how it becomes a cluster again.`,
  options: ['at', 'token', 'group', 'keep', 'json', 'help'],
  words: 1,
  run: async ({ places, token, words: [path], values, say }) => {
    if (path === undefined) throw calledWrongly('backup: name the file or the folder, such as "synod backup shop.backup"');
    const keep = values.keep === undefined ? undefined : Number(values.keep);
    if (keep !== undefined && !(Number.isInteger(keep) && keep > 0)) throw calledWrongly('--keep needs a whole number above 0');
    // Import lazily: only this command needs the library itself, which is slow to load.
    const { deleteOld, fileFor, writeChecked } = await import('./backup-file.js');
    const groups = new URLSearchParams((values.group ?? []).map((name) => ['group', name] as [string, string]));
    const writeFrom = async ({ place, node, cluster }: Giver) => {
      const file = await fileFor(path, cluster, keep !== undefined);
      const answer = await ask(place, `/backup?${groups}`, { token, within: WITHIN });
      if (answer.statusCode !== 200) await jsonFrom(place, answer);
      answer.setTimeout(SILENCE, () => answer.destroy(Object.assign(new Error('it fell silent'), { code: 'ECONNRESET' })));
      const size = await interruptible((interrupted) => {
        interrupted.addEventListener('abort', () => answer.destroy(new Error('it was interrupted; what was there before is as it was')));
        return writeChecked(file, answer, progress());
      });
      return { file, size, node, cluster };
    };
    const { file, size, node, cluster } = await fromAnother(places, writeFrom);
    const deleted = keep === undefined ? [] : await deleteOld(file, cluster, keep);
    if (values.json) say(JSON.stringify({ file, bytes: size, cluster, node, deleted }));
    else
      say(
        `${file} holds cluster ${cluster}, as node ${node} gave it: ${bytesText(size)}${deleted.length > 0 ? `; deleted ${deleted.join(', ')}` : ''}`,
      );
    return EXIT.well;
  },
};

interface Giver {
  readonly place: Place;
  readonly node: string;
  readonly cluster: string;
}

/** Runs `write` against one node, and fails over to the next whenever a node goes away before it has sent the whole backup. */
const fromAnother = async <Written>(places: readonly Place[], write: (giver: Giver) => Promise<Written>): Promise<Written> => {
  const gone: string[] = [];
  for (let last: Problem | undefined; ; ) {
    const giver = await giverAmong(places, gone).catch((error) => {
      throw last ?? error;
    });
    try {
      return await write(giver);
    } catch (error) {
      if (!(error instanceof Problem) || !isPassing(error)) throw error;
      last = error;
      gone.push(giver.node);
    }
  }
};

/** Picks a running node to take the backup from, preferring one that leads no group and so has less load. */
const giverAmong = async (places: readonly Place[], gone: readonly string[]): Promise<Giver> => {
  const running = (await look(places)).flatMap((answer) =>
    'status' in answer && answer.status.state === 'running' && !gone.includes(answer.status.node) ? [answer] : [],
  );
  const leads = ({ node, groups }: OperatorStatus): boolean => Object.values(groups).some(({ leader }) => leader === node);
  const found = running.find(({ status }) => !leads(status)) ?? running[0];
  if (found === undefined) throw new Problem(EXIT.wrong, 'no node that answers runs yet; "synod status" shows them', 'NOT_RUNNING');
  const { node, cluster = 'synod' } = found.status;
  return { place: found.place, node, cluster };
};

/** Returns a callback that shows the number of bytes received, if stderr is a terminal. */
const progress = (): ((bytes: number) => void) => {
  let told = Date.now();
  return (bytes) => {
    if (!process.stderr.isTTY || Date.now() - told < TELL_EVERY) return;
    told = Date.now();
    process.stderr.write(`\r${bytesText(bytes)} \x1b[K\r`);
  };
};
