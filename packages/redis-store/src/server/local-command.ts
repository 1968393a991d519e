import { acceptsArgumentCount, type CommandMetadata, NO_KEYS } from '../store/command-definition.js';
import { Failure, Status, wrongArity } from '../store/reply.js';
import type { ServerReply } from './resp-encoder.js';
import type { ServerState } from './server-state.js';
import type { Session } from './session.js';

export type LocalHandler = (args: readonly string[], session: Session, serverState: ServerState) => ServerReply | Promise<ServerReply>;

/** A Redis command such as PING or CLIENT that this node's server answers by itself, without writing it to the replicated log. */
export interface LocalCommand extends CommandMetadata {
  readonly run: LocalHandler;
  /** Validates the arguments, independently of any state. MULTI does not queue a command that fails this check. */
  readonly refusal?: (args: readonly string[]) => Failure | undefined;
}

export interface Subcommand {
  readonly name: string;
  /** The Redis arity, counting both command and subcommand: 2 for `CLIENT ID`. */
  readonly arity: number;
  readonly run: LocalHandler;
}

/**
 * Returns a function that defines the server-side commands of one Redis command group, such as `connection`. `flags` are Redis's command
 * flags, separated by spaces.
 */
export const localCommandsOf =
  (group: string) =>
  (name: string, arity: number, flags: string, run: LocalHandler, summary: string): LocalCommand => ({
    ...{ name, arity, run, group, summary, keys: NO_KEYS },
    flags: flags === '' ? [] : flags.split(' '),
  });

/** Returns a function that defines container commands such as CLIENT, which only dispatch to their subcommands. */
export const containerOf =
  (group: string) =>
  (name: string, summary: string, subcommands: readonly Subcommand[]): LocalCommand => {
    const isHelp = ([word, ...args]: readonly string[]): boolean => /^HELP$/i.test(word!) && args.length === 0;
    const find = (word: string): Subcommand | undefined => subcommands.find((each) => each.name === word.toUpperCase());
    const refusal = (words: readonly string[]): Failure | undefined => {
      const [word = ''] = words;
      const found = find(word);
      if (isHelp(words) || (found !== undefined && acceptsArgumentCount(found, words.length))) return undefined;
      return found === undefined
        ? new Failure(`ERR unknown subcommand '${word.slice(0, 128)}'. Try ${name} HELP.`)
        : wrongArity(`${name}|${found.name}`);
    };
    return {
      ...{ name, arity: -2, group, summary, keys: NO_KEYS, flags: [], refusal },
      run: (words, session, serverState) => {
        if (isHelp(words)) return subcommands.map((each) => new Status(`${name} ${each.name}`));
        const [word, ...args] = words;
        return refusal(words) ?? find(word!)!.run(args, session, serverState);
      },
    };
  };
