import { hasLegacyRules } from './behaviour-version.js';
import type { StoreCommand } from './command-definition.js';
import type { Databases } from './databases.js';
import { parseInteger } from './integers.js';
import type { Keyspace } from './keyspace.js';
import type { Edition } from './lua/environment-versions.js';
import { ScriptRunner } from './lua/script-runner.js';
import { Failure, NOT_AN_INTEGER, OK, type Reply, Status, SYNTAX_ERROR, wrongArity } from './reply.js';

const NO_SCRIPT = new Failure('NOSCRIPT No matching script. Please use EVAL.');

type Run = StoreCommand['run'];

export type ScriptCommands = Readonly<Record<'EVAL' | 'EVAL_RO' | 'EVALSHA' | 'EVALSHA_RO' | 'SCRIPT', Run>>;

const keyCountOf = (words: readonly string[]): number | Failure => {
  const count = parseInteger(words[1]!);
  if (count === undefined) return NOT_AN_INTEGER;
  if (count > words.length - 2) return new Failure("ERR Number of keys can't be greater than number of args");
  return count < 0 ? new Failure("ERR Number of keys can't be negative") : Number(count);
};

/**
 * Builds EVAL and the other script commands for one version of the Lua sandbox. `commands` returns the commands that scripts can call; it
 * is lazy because that table includes the commands built here.
 */
export const scriptCommands = (commands: () => ReadonlyMap<string, StoreCommand>, edition: Edition): ScriptCommands => {
  const runner = new ScriptRunner(commands, edition);

  /** Runs a script. `words` are the script or its hash, the number of keys, the keys, and the arguments. */
  const evaluate = (source: string, words: readonly string[], readonly: boolean, keys: Keyspace, databases: Databases): Reply => {
    const count = keyCountOf(words);
    if (count instanceof Failure) return count;
    const end = 2 + count;
    return runner.run({ source, keys: words.slice(2, end), args: words.slice(end), readonly }, keys, databases);
  };

  const byText =
    (readonly: boolean): Run =>
    (keys, words, databases) => {
      databases.scripts.add(words[0]!);
      return evaluate(words[0]!, words, readonly, keys, databases);
    };

  const byHash =
    (readonly: boolean): Run =>
    (keys, words, databases) => {
      const count = keyCountOf(words);
      if (count instanceof Failure && !hasLegacyRules()) return count;
      const source = databases.scripts.use(words[0]!.toLowerCase());
      return source === undefined ? NO_SCRIPT : evaluate(source, words, readonly, keys, databases);
    };

  const script: Run = (_keys, [word, ...args], databases) => {
    const { scripts } = databases;
    switch (word!.toUpperCase()) {
      case 'LOAD':
        if (args.length !== 1) return wrongArity('script|load');
        return runner.checkSyntax(args[0]!, databases) ?? scripts.add(args[0]!);
      case 'EXISTS':
        return args.length === 0 ? wrongArity('script|exists') : args.map((hash) => (scripts.has(hash.toLowerCase()) ? 1 : 0));
      case 'FLUSH':
        if (args.length > 1 || !/^(A?SYNC|)$/i.test(args[0] ?? '')) return SYNTAX_ERROR;
        scripts.clear();
        return OK;
      case 'KILL':
        return new Failure('NOTBUSY No scripts in execution right now.');
      case 'HELP':
        return ['SCRIPT LOAD <script>', 'SCRIPT EXISTS <sha1> [<sha1> ...]', 'SCRIPT FLUSH'].map((line) => new Status(line));
      default:
        return new Failure(`ERR unknown subcommand '${word!.slice(0, 128)}'. Try SCRIPT HELP.`);
    }
  };

  return { EVAL: byText(false), EVAL_RO: byText(true), EVALSHA: byHash(false), EVALSHA_RO: byHash(true), SCRIPT: script };
};
