import { readFileSync, statSync } from 'node:fs';
import { parseArgs, parseEnv } from 'node:util';
import { envFileMistakes } from '@synod/core/internal/text';
import type { Environment } from './variables.js';

const ENV_FILE = { type: 'string', multiple: true } as const;

/**
 * Returns the mistakes that `envFileMistakes` finds in the environment, or else the variables that Node.js has missed in the files of
 * `--env-file`. A file with CR line endings leaves no trace in the environment if it begins with a comment or a quoted value.
 */
export const envMistakes = (
  env: Environment,
  variables: readonly string[],
  execArgv = process.execArgv,
): ReturnType<typeof envFileMistakes> => {
  const found = envFileMistakes(env, variables);
  if (found.some(({ isUnset }) => isUnset)) return found;
  const unread = envFilesIn(execArgv).flatMap((file) =>
    missedIn(file)
      .filter((name) => variables.includes(name) && env[name] === undefined)
      .map((name) => ({
        name,
        message: `${name}: not set, although ${file} has it. Save that file with LF or CRLF line endings`,
        mayBeIntended: false,
        isUnset: true,
      })),
  );
  return [...unread, ...found];
};

/** Returns the files of `--env-file` that exist, except pipes, which cannot be read again. */
export const envFilesIn = (execArgv: readonly string[]): readonly string[] => {
  const options = { 'env-file': ENV_FILE, 'env-file-if-exists': ENV_FILE };
  const { values } = parseArgs({ args: execArgv, strict: false, options });
  const files = [values['env-file'], values['env-file-if-exists']].flat().filter((file) => typeof file === 'string');
  return files.filter((file) => statSync(file, { throwIfNoEntry: false })?.isFile());
};

const missedIn = (file: string): string[] => {
  const bytes = readFileSync(file);
  const read = parseEnv(bytes.toString());
  return Object.keys(parseEnv(bytes.toString().replaceAll(/\r\n?/g, '\n'))).filter((name) => !(name in read));
};
