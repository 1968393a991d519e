import { EXIT, usageError } from './cli-error.js';
import type { Command } from './command.js';

const BACKUP_HELP = `A backup holds the state of the groups, and only the program of the nodes knows those: so it is the program that restores.
In a program of your own, once, with the nodes stopped and under a new name of the cluster:

  import { createReadStream } from 'node:fs';
  const backup = backupCopy('shop.backup', () => createReadStream('shop.backup'));
  await restoreNode({ self: 'a', name: 'shop-2', cluster }, [backup], fileStorage({ directory: './data/a' }), ...groups);

The store that speaks Redis does it by --restore:

  redis-store node --node a --config kv.json --restore shop.backup

Then start that node, and the others with empty data: they catch up from it. docs/backup.md tells all of it.`;

const LOST_MAJORITY_HELP = `While a majority of the voting nodes can come back with their newest data, there is nothing to recover: start them, and run
"synod members replace NODE" for each that lost its data.

If a majority is lost for good, what is left becomes a new cluster. Stop all nodes, give the new one another name, and have the program of the nodes
restore the first of it, from the newest backup and the directories that are left ("synod log FOLDER" shows what they hold):

  const copies = [backupCopy('shop.backup', () => createReadStream('shop.backup')), fileCopy({ directory: './old/c' })];
  await restoreNode({ self: 'a', name: 'shop-2', cluster }, copies, fileStorage({ directory: './data/a' }), ...groups);

The store that speaks Redis does it by --restore:

  redis-store node --node a --config kv.json --restore shop.backup old/c

It says what may be missing. docs/backup.md tells all of it.`;

/**
 * Creates a command that only prints instructions, because the operation needs the deployment's group definitions, which the CLI does not
 * have. It exits with an error so that a script does not continue.
 */
const told = (name: string, summary: string, how: string): Command => ({
  usage: name,
  summary,
  help: how,
  options: ['help'],
  allows: ['at', 'token', 'json', 'to'],
  words: Number.POSITIVE_INFINITY,
  run: async ({ values, say }) => {
    if (values.json) throw usageError(`nothing was restored.\n${how}`);
    say(how);
    throw usageError('nothing was restored: only the program of the nodes can do that, as told here');
  },
});

/** `synod restore`: explains how to restore a cluster from a backup. */
export const restore = told('restore', 'says how a backup becomes a cluster again', BACKUP_HELP);

/**
 * `synod recover`: prints the steps for recovering from the loss of a majority, and succeeds. With arguments the user expects an actual
 * recovery, so it fails as `restore` does.
 */
export const recover: Command = {
  ...told('recover', 'says what to do when a majority of the nodes is lost', LOST_MAJORITY_HELP),
  run: async ({ values, words, say }) => {
    if (words.length > 0 || values.to !== undefined) throw usageError(`nothing was restored.\n${LOST_MAJORITY_HELP}`);
    say(values.json ? JSON.stringify({ steps: LOST_MAJORITY_HELP }) : LOST_MAJORITY_HELP);
    return EXIT.well;
  },
};
