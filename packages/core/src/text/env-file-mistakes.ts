/** Syntax of an env file that has ended up in a variable, because the file's loader does not interpret it. */
export interface EnvFileMistake {
  /** The name as the environment has it. */
  readonly name: string;
  /** Names the cause and the remedy. It never contains the value, which may be a secret. */
  readonly message: string;
  /** True where any text may be intended: in a secret, the path of an input file, or a NODE_ENV that does not mean production. */
  readonly mayBeIntended: boolean;
  /** True if the mistake has left a variable unset, so that its default would apply. */
  readonly isUnset?: boolean;
}

type Rule = readonly [pattern: RegExp, problem: string];

const SECRET_RULES: readonly Rule[] = [
  [/(SYNOD_\w{1,64}|NODE_ENV)=/, 'contains another variable. Put each on a line of its own, with LF or CRLF line endings'],
  [/^["'`“”„‘’]/, 'has quotes, which count as part of it. Remove them: docker --env-file and kubectl --from-env-file keep quotes'],
  [/\s#|^#\s/, 'ends in a comment, which counts as part of it. Move the comment to a line of its own'],
];
const RULES: readonly Rule[] = [
  ...SECRET_RULES,
  [/\$\{\w.{0,200}\}|\$\(.{1,200}\)|^\$[A-Z_]+$/, 'has a $ variable that was not expanded. Write the value in full'],
  [/(^|[/\\=,:.-])\$[A-Za-z_]|%[A-Za-z_]\w{2,}%/, 'has a $ or % variable that was not expanded. Write the value in full'],
  [/^~/, 'starts with ~, which only a shell expands. Write the absolute path'],
  [/^[#=]|[;"]$/, 'starts or ends with punctuation, which counts as part of it. Write only NAME=VALUE on the line'],
  [
    /[\u200b\u2060\ufeff\ufffd]|\r[^\n]/,
    'has an invisible or undecodable character. Save the env file as UTF-8, with LF or CRLF line endings',
  ],
];
const SECRET_NAME = /^SYNOD_(SECRET|TOKEN|KEY|REDIS_PASSWORD|NATS_PASSWORD|NATS_TOKEN)(_ALTERNATE)?$/;
const INPUT_FILE_NAME = /_(FILE|TLS_(KEY|CERT|CA)|RESTORE)$/;

/** Finds the mistakes in the names and values of `variables`. Surrounding whitespace is none, because every value is trimmed. */
export const envFileMistakes = (env: Readonly<Record<string, string | undefined>>, variables: readonly string[]): EnvFileMistake[] =>
  Object.entries(env).flatMap(([name, value = '']) => {
    // Node.js drops each CR, and other loaders keep it. A shell command, as in npm_lifecycle_script, has a space or a quote there.
    const swallowed = value
      .match(/(?<=[A-Za-z\d\r/])SYNOD_\w{1,64}(?==)/g)
      ?.find((each) => variables.includes(each) && env[each] === undefined);
    if (swallowed !== undefined) {
      const message = `${swallowed}: not set, because it is part of the value of ${name}. Save the env file with LF or CRLF line endings`;
      return { name, message, mayBeIntended: false, isUnset: true };
    }
    if (variables.includes(name)) {
      const isSecret = SECRET_NAME.test(name);
      const isLenient = name === 'NODE_ENV' ? !value.includes('production') : isSecret || INPUT_FILE_NAME.test(name);
      const [, problem] = (isSecret ? SECRET_RULES : RULES).find(([pattern]) => pattern.test(value.trim())) ?? [];
      return problem === undefined ? [] : { name, message: `${name}: the value ${problem}`, mayBeIntended: isLenient };
    }
    // This is all that Node.js reads of a file from Windows PowerShell.
    if (name.startsWith('\ufffd\ufffd') && variables.some((each) => env[each] === undefined))
      return {
        name,
        message: 'the env file is in UTF-16, so its variables are not set. Save it as UTF-8 without a BOM',
        mayBeIntended: false,
        isUnset: true,
      };
    // Some loaders prepend earlier lines without "=" to a name. A name that is commented out is no mistake.
    const [, intended = ''] = /(?:^|\n)[^\w#;\n]*(?:(?:export|set|env)\W+)?(\w+)\W*$/.exec(name) ?? [];
    if (!variables.includes(intended) || env[intended] !== undefined) return [];
    const cause = name.startsWith('\ufeff')
      ? 'a byte order mark (BOM) precedes its name. Save the env file as UTF-8 without a BOM'
      : 'spaces or other text surround its name. Write only NAME=VALUE lines and # comments in the env file';
    return { name, message: `${intended}: not set, because ${cause}`, mayBeIntended: false, isUnset: true };
  });
