import { usageError } from '../view/cli-error.js';
import type { Command } from './command-interface.js';

const BACKUP_HELP = `A backup contains the state of the groups, which only the nodes' program can interpret, so that program must restore it.
Stop the nodes, and give them a new cluster name and empty data. With runNode, run the first node once with SYNOD_RESTORE=shop.backup.
With startNode, run this once:

  import { createReadStream } from 'node:fs';
  const backup = backupCopy('shop.backup', () => createReadStream('shop.backup'));
  await restoreNode({ self: 'a', name: 'shop-2', cluster }, [backup], fileStorage({ directory: './data/a' }), ...groups);

For the Redis-compatible store, use --restore:

  redis-store node --node a --config kv.json --restore shop.backup

Then start that node, and the others with empty data: they catch up from it. Restart the clients with the new name. See docs/backup.md.`;

const LOST_MAJORITY_HELP = `While a majority of the voting nodes can come back with their newest data, there is nothing to recover: start them, and run
"synod members replace NODE" for each that lost its data.

If a majority is permanently lost, the remaining data becomes a new cluster. Stop all nodes, choose a new cluster name, and restore its first
node with the nodes' program, from the newest backup and the remaining directories ("synod log FOLDER" shows file and LevelDB storage).

With runNode, give all nodes a new SYNOD_CLUSTER and an empty SYNOD_DATA. Run the first node of SYNOD_PEERS once with:

  SYNOD_RESTORE=shop.backup,old/c

The backup is optional. If writes may be missing and no other directory is left, set SYNOD_RESTORE_CONFIRM to the new name. Then start all nodes without SYNOD_RESTORE.
SYNOD_PEERS must list the initialMembers of every group. If it lacks one, the restore prints a value that works.
With startNode, or with a storage other than unencrypted files, run this once:

  const copies = [backupCopy('shop.backup', () => createReadStream('shop.backup')), fileCopy({ directory: './old/c' })];
  await restoreNode({ self: 'a', name: 'shop-2', cluster }, copies, fileStorage({ directory: './data/a' }), ...groups);

With a storage driver, replace fileCopy(…) by oldStorage.copy('node c'), and fileStorage(…) by the driver's part on an empty store.

For the Redis-compatible store, use --restore:

  redis-store node --node a --config kv.json --restore shop.backup old/c

The restore reports what may be missing. Restart the clients with the new cluster name. See docs/backup.md.`;

/**
 * Creates a command that only prints instructions, because the operation needs the deployment's group definitions, which the CLI does not
 * have. It exits with an error so that a script does not continue.
 */
const instructionsCommand = (name: string, summary: string, instructions: string): Command => ({
  usage: name,
  summary,
  help: instructions,
  options: ['help'],
  hiddenOptions: ['at', 'token', 'json', 'to'],
  words: Number.POSITIVE_INFINITY,
  run: async ({ values, print }) => {
    if (values.json) throw usageError(`nothing was restored.\n${instructions}`);
    print(instructions);
    throw usageError('nothing was restored: only the program of the nodes can restore, as described here');
  },
});

export const restore = instructionsCommand('restore', 'explains how to restore a cluster from a backup', BACKUP_HELP);

/**
 * `synod recover`: prints the steps for recovering from the loss of a majority, and succeeds. With arguments the user expects an actual
 * recovery, so it fails as `restore` does.
 */
export const recover: Command = {
  ...instructionsCommand('recover', 'explains what to do when a majority of the nodes is lost', LOST_MAJORITY_HELP),
  run: async ({ values, words, print }) => {
    if (words.length > 0 || values.to !== undefined) throw usageError(`nothing was restored.\n${LOST_MAJORITY_HELP}`);
    print(values.json ? JSON.stringify({ steps: LOST_MAJORITY_HELP }) : LOST_MAJORITY_HELP);
  },
};
