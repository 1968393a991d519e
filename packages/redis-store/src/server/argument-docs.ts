import { Status } from '../store/reply.js';
import { MapReply, type ServerReply, SetReply } from './resp-encoder.js';

/** An argument of a command, as COMMAND DOCS describes it. */
interface Argument {
  readonly name: string;
  readonly type: 'key' | 'string' | 'integer' | 'double' | 'pattern' | 'pure-token' | 'oneof' | 'block';
  /** A literal keyword that precedes the argument. */
  readonly token?: string;
  readonly optional?: boolean;
  readonly multiple?: boolean;
  readonly parts?: readonly Argument[];
}

const INTEGERS =
  /^(seconds|milliseconds|unix-time.*|count|offset|index.*|start|stop|end|numkeys|increment|decrement|cursor|rank|len|num-matches|limit|db|destination-db|client-id|protover)$/;

const typeOf = (name: string): Argument['type'] => {
  if (/^(key|newkey|source|destination)$/.test(name)) return 'key';
  if (name === 'pattern') return 'pattern';
  if (/^(score|timeout)$/.test(name)) return 'double';
  return INTEGERS.test(name) ? 'integer' : 'string';
};

const isToken = (word: string): boolean => /^[A-Z=~][A-Z0-9-]*$/.test(word);

const tokenNamed = (token: string): Argument => ({ name: token.toLowerCase(), type: 'pure-token', token });

class SyntaxParser {
  readonly #words: readonly string[];
  #position = 0;

  constructor(syntax: string) {
    this.#words = syntax.match(/[[\]()|…]|[^\s[\]()|…]+/g) ?? [];
  }

  /** Parses arguments up to the end of the line, a closing bracket or `|`. */
  sequence(): readonly Argument[] {
    const all: Argument[] = [];
    for (let word = this.#words[this.#position]; word !== undefined && !/^[\])|]$/.test(word); word = this.#words[this.#position])
      all.push(this.#argument());
    return all;
  }

  #argument(): Argument {
    const word = this.#words[this.#position++]!;
    const next = this.#words[this.#position];
    let found: Argument;
    if (word === '[' || word === '(') {
      found = this.#choice();
      if (word === '[') found = { ...found, optional: true };
    } else if (!isToken(word)) found = { name: word, type: typeOf(word) };
    else if (next !== undefined && !/^[[\])|…]$/.test(next) && !isToken(next)) found = { ...this.#argument(), token: word };
    else found = tokenNamed(word);
    if (this.#words[this.#position] !== '…') return found;
    this.#position++;
    return { ...found, multiple: true };
  }

  /** Parses alternatives separated by `|`, starting after the opening bracket. */
  #choice(): Argument {
    const alternatives = [this.sequence()];
    while (this.#words[this.#position++] === '|') alternatives.push(this.sequence());
    const parts = alternatives.map((alternative) =>
      alternative.length === 1 ? alternative[0]! : { name: alternative[0]!.name, type: 'block' as const, parts: alternative },
    );
    return parts.length === 1 ? parts[0]! : { name: parts.map(({ name }) => name).join('-or-'), type: 'oneof', parts };
  }
}

const toDocsReply = ({ name, type, token, optional, multiple, parts }: Argument): ServerReply => {
  const flags = [...(optional ? ['optional'] : []), ...(multiple ? ['multiple'] : [])];
  return new MapReply([
    ['name', name],
    ['type', type],
    ...(type === 'oneof' || type === 'block' || type === 'pure-token' ? [] : [['display_text', name] as const]),
    ...(token === undefined ? [] : [['token', token] as const]),
    ...(flags.length === 0 ? [] : [['flags', new SetReply(flags.map((flag) => new Status(flag)))] as const]),
    ...(parts === undefined ? [] : [['arguments', parts.map(toDocsReply)] as const]),
  ]);
};

/** Converts a command's usage string, such as `key [NX|XX]`, to the `arguments` section of a COMMAND DOCS reply. */
export const parseArgumentSyntax = (syntax: string): readonly ServerReply[] => new SyntaxParser(syntax).sequence().map(toDocsReply);
