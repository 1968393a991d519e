import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { parseEnv } from 'node:util';
import { hasEntries, isDataDirectory } from './data-directory.js';
import { envFilesIn } from './env-mistakes.js';
import { type Environment, nonEmpty } from './variables.js';

/** Returns the path of the file that exists while a restore into `directory` has not succeeded. */
export const restoreAttemptOf = (directory: string): string => `${directory}.restoring`;

interface NodePlace {
  readonly directory: string;
  /** True if no other initial node can have a directory beside this one's. */
  readonly isAlone: boolean;
}

/**
 * Returns the node's option `init`: false if it must wait for `synod init`, or undefined if its transport decides that. Passes the reason to
 * `warn` if a development setup must wait, because it may have been meant to have data.
 */
export const initOptionOf = (
  env: Environment,
  node: NodePlace,
  warn: (line: string) => void,
  execArgv = process.execArgv,
): false | undefined => {
  if (nonEmpty(env.SYNOD_PEERS) !== undefined) return false;
  // A node that has waited before has files, but no cluster, so only the warning may depend on them.
  const reason = doubtAbout(node, execArgv);
  if (reason === undefined) return undefined;
  if (!hasEntries(node.directory) || existsSync(restoreAttemptOf(node.directory)))
    warn(`warning: the node does not create a cluster by itself, because ${reason}`);
  return false;
};

const doubtAbout = ({ directory, isAlone }: NodePlace, execArgv: readonly string[]): string | undefined => {
  const attempt = restoreAttemptOf(directory);
  if (existsSync(attempt)) return `a restore into ${directory} has failed. Repeat it, or delete ${attempt}`;
  const emptyFile = envFilesIn(execArgv).find((file) => Object.keys(parseEnv(readFileSync(file, 'utf8'))).length === 0);
  if (emptyFile !== undefined) return `${emptyFile} sets no variable. Fill that file in, or start without it`;
  const other = isAlone ? otherNodeBeside(directory) : undefined;
  return other && `${other} has the data of another node. Start that node, or set SYNOD_DATA to another folder`;
};

const otherNodeBeside = (directory: string): string | undefined => {
  const parent = dirname(directory);
  return (existsSync(parent) ? readdirSync(parent, { withFileTypes: true }) : [])
    .filter((entry) => entry.isDirectory() && entry.name !== basename(directory))
    .map(({ name }) => join(parent, name))
    .find(isDataDirectory);
};
