import { existsSync } from 'node:fs';
import { isAbsolute } from 'node:path';
import { ConfigError } from './config-error.js';
import { hasEntries } from './data-directory.js';
import { envMistakes } from './env-mistakes.js';
import type { Environment } from './variables.js';

/**
 * Calls `read`, which takes `variables` literally, and checks them for the mistakes of an env file. A node that already has data under
 * that reading only gets warnings about values, because any other reading could separate it from its data. Otherwise throws `ConfigError`.
 */
export const checkedRead = async <Settings>(
  env: Environment,
  variables: readonly string[],
  read: () => Settings | Promise<Settings>,
  directoryOf: (settings: Settings) => string,
  warn: (line: string) => void,
): Promise<Settings> => {
  const found = envMistakes(env, variables);
  for (const { message, mayBeIntended } of found) if (mayBeIntended) warn(`warning: ${message}`);
  const mistakes = found.filter(({ mayBeIntended }) => !mayBeIntended);
  if (mistakes.length === 0) return read();

  const messages = mistakes.map(({ message }) => message);
  const settings = await (async () => read())().catch((error) => {
    // The advice of the reader's own error would address a symptom.
    throw error instanceof ConfigError ? new ConfigError(...messages) : error;
  });
  const directory = directoryOf(settings);
  const parent = env.SYNOD_DATA?.trim() ?? '';
  // A program's own storage may keep its files anywhere below SYNOD_DATA.
  const isUnusualFolder =
    mistakes.every(({ name }) => name === 'SYNOD_DATA') && (isAbsolute(parent) ? existsSync(parent) : hasEntries(parent));
  if (!isUnusualFolder && !hasEntries(directory)) throw new ConfigError(...messages);
  const advice = 'If a correction changes that path, stop the node and move the directory first';
  // The defaults would make it another node, or leave a port without its password.
  if (mistakes.some(({ isUnset }) => isUnset)) throw new ConfigError(...messages, `Earlier starts have used ${directory}. ${advice}`);
  for (const message of messages) warn(`warning: ${message}`);
  warn(`warning: the node keeps using ${directory}. ${advice}`);
  return settings;
};
