import { acceptsArgumentCount, type CommandMetadata, keysAt, NO_KEYS } from '../store/command-definition.js';
import { filterByGlob } from '../store/glob-matcher.js';
import { Failure, type Reply, Status, SYNTAX_ERROR } from '../store/reply.js';
import { parseReadOptions } from '../store/streams/reading.js';
import { parseArgumentSyntax } from './argument-docs.js';
import { SYNTAX } from './command-syntax-table.js';
import type { Subcommand } from './local-command.js';
import { MapReply, type ServerReply, SetReply } from './resp-encoder.js';

export const commandSubcommands = (all: () => ReadonlyMap<string, CommandMetadata>): readonly Subcommand[] => {
  const find = (name: string): CommandMetadata | undefined => all().get(name.toUpperCase());
  return [
    { name: 'COUNT', arity: 2, run: () => all().size },
    { name: 'INFO', arity: -2, run: (names) => (names.length === 0 ? infoOfAll(all()) : names.map((name) => infoOf(find(name)))) },
    {
      name: 'LIST',
      arity: -2,
      run: ([filter, by, pattern = '*', ...more]) => {
        const isKnown = filter === undefined || (/^FILTERBY$/i.test(filter) && /^PATTERN$/i.test(by ?? '') && more.length === 0);
        const names = [...all().keys()].map((name) => name.toLowerCase());
        return isKnown ? filterByGlob(names, pattern.toLowerCase(), (name) => name) : SYNTAX_ERROR;
      },
    },
    {
      name: 'DOCS',
      arity: -2,
      run: (names) => docsOf(names.length === 0 ? [...all().values()] : names.map(find).filter((each) => each !== undefined)),
    },
    { name: 'GETKEYS', arity: -3, run: ([name, ...args]) => keysOf(find(name!), args) },
  ];
};

export const infoOfAll = (all: ReadonlyMap<string, CommandMetadata>): ServerReply => Array.from(all.values(), infoOf);

const statuses = (words: readonly string[]): SetReply => new SetReply(words.map((word) => new Status(word)));

const infoOf = (command: CommandMetadata | undefined): ServerReply => {
  if (command === undefined) return null;
  const { name, arity, flags, keys, group } = command;
  const categories = [
    ...(flags.includes('write') ? ['@write'] : []),
    ...(flags.includes('readonly') ? ['@read'] : []),
    `@${group === 'generic' ? 'keyspace' : group.replace('-', '')}`,
    flags.includes('fast') ? '@fast' : '@slow',
  ];
  // The three empty fields after the ACL categories are tips, key specifications and subcommands.
  return [name.toLowerCase(), arity, statuses(flags), ...keys, statuses(categories), new SetReply([]), new SetReply([]), []];
};

const docsOf = (commands: readonly CommandMetadata[]): MapReply =>
  new MapReply(
    commands.map(({ name, summary, group }) => {
      const syntax = SYNTAX[name];
      const fields = { summary, group, ...(syntax !== undefined && { arguments: parseArgumentSyntax(syntax) }) };
      return [name.toLowerCase(), new MapReply(Object.entries(fields))];
    }),
  );

const keysOf = (command: CommandMetadata | undefined, args: readonly string[]): Reply => {
  if (command === undefined) return new Failure('ERR Invalid command specified');
  if (!acceptsArgumentCount(command, args.length)) return new Failure('ERR Invalid number of arguments specified for command');
  if (command.flags.includes('movablekeys')) return movableKeys(command.name, args);
  return command.keys === NO_KEYS ? new Failure('ERR The command has no key arguments') : keysAt(command.keys, args);
};

/**
 * Extracts the keys from the arguments of a command without fixed key positions (Redis's `movablekeys` flag), where they follow a key count
 * or a keyword such as STREAMS.
 */
const movableKeys = (name: string, args: readonly string[]): Reply => {
  if (name === 'XREAD' || name === 'XREADGROUP') {
    const options = parseReadOptions(args, name);
    return options instanceof Failure ? options : options.keys;
  }
  if (name.startsWith('SORT')) {
    const to = args.findLastIndex((word, i) => i > 0 && i < args.length - 1 && /^STORE$/i.test(word));
    return to < 0 ? [args[0]!] : [args[0]!, args[to + 1]!];
  }
  const countIndex = /^(EVAL|B[LZ]MPOP|Z(UNION|INTER|DIFF)STORE)/.test(name) ? 1 : 0;
  const keys = args.slice(countIndex + 1, countIndex + 1 + Number(args[countIndex]));
  return name.endsWith('STORE') ? [args[0]!, ...keys] : keys;
};
