import { textOfFile } from './decode-text-file.js';
import { readSettingsFile } from './read-settings-file.js';
import { shellSyntaxProblem } from './shell-syntax.js';

/** Environment variables, as in `process.env`. */
export type Environment = Readonly<Record<string, string | undefined>>;

/**
 * Reads a secret from the environment variable `name`, or else from the file whose path is in the variable with the suffix `_FILE`, as is
 * usual for containers. Surrounding whitespace is removed, because editors, `echo` and env files add it unnoticed. `refuse` must throw; the
 * message that it gets never contains the secret.
 */
export const secretIn = (env: Environment, name: string, refuse: (message: string) => never): string | undefined => {
  const secret = textIn(env, name, refuse);
  const problem = shellSyntaxProblem(secret ?? '');
  if (problem === undefined) return secret;
  return refuse(env[name] ? `${name}: ${problem}, or name its file in ${name}_FILE` : `${name}_FILE: ${problem} into the file`);
};

const textIn = (env: Environment, name: string, refuse: (message: string) => never): string | undefined => {
  const [value, path] = [env[name], env[`${name}_FILE`]?.trim()];
  if (value) return path ? refuse(`${name}: ${name}_FILE is also set; set only one of them`) : value.trim();
  if (!path) return undefined;
  try {
    return textOfFile(readSettingsFile(path)).trim();
  } catch (error) {
    // Print the value only if it looks like a path. Otherwise it may be the secret itself.
    const isPath = /^(\.{0,2}|[A-Za-z]:)[\\/]/.test(path);
    const { code, message } = error as Error & { readonly code?: string };
    return refuse(
      `${name}_FILE: found ${isPath ? JSON.stringify(path) : 'a name'}, which cannot be read: ${isPath ? message : code}; expected the path of a file that contains the secret`,
    );
  }
};
