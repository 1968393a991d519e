import { readFileSync } from 'node:fs';
import { textOfFile } from '@synod/core/text';

/** As `process.env` has it. */
export type Environment = Readonly<Record<string, string | undefined>>;

/**
 * What the variable holds, or else the file whose path stands in the variable of that name with `_FILE`, as containers get their secrets.
 * Surrounding whitespace is removed, because editors, `echo` and files of variables add it unnoticed.
 * `refuse` throws what it is told, which never has the secret in it.
 */
export const secretIn = (env: Environment, name: string, refuse: (message: string) => never): string | undefined => {
  const [said, path] = [env[name], env[`${name}_FILE`]?.trim()];
  if (said) return path ? refuse(`${name}: found with ${name}_FILE; allowed is one or the other`) : said.trim();
  if (!path) return undefined;
  try {
    return textOfFile(readFileSync(path)).trim();
  } catch (error) {
    // Otherwise it may be the secret itself.
    const isPath = /^(\.{0,2}|[A-Za-z]:)[\\/]/.test(path);
    const { code, message } = error as NodeJS.ErrnoException;
    return refuse(
      `${name}_FILE: found ${isPath ? JSON.stringify(path) : 'a name'}, which cannot be read: ${isPath ? message : code}; allowed is the path of a file that has the secret`,
    );
  }
};
