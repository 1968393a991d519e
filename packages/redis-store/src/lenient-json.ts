import { type DocumentNode, evaluate, iterator, type Location, type ObjectNode, parse } from '@humanwhocodes/momoa';
import { ConfigError } from '@synod/run/internal/settings';

/** The usual causes of a syntax error: the characters at its position, and the advice. */
const ADVICE: readonly (readonly [characters: string, advice: string])[] = [
  ['\\', 'Double a backslash, as in "C:\\\\data"'],
  ["'‘’‚“”„«»", 'Use straight double quotes: "'],
  ['\u00a0\u200b\u2060\u3000\ufeff', 'Delete the invisible character there'],
  ['#', 'Start a comment with //'],
];

/**
 * Parses JSON with comments and trailing commas, and refuses a repeated key, of which only the last would count. Throws `ConfigError` with
 * the position but no excerpt, because the text there may contain a password.
 */
export const parseLenientJson = (text: string, file: string): unknown => {
  if (text.trim() === '') throw new ConfigError(`${file}: is empty; expected JSON`);
  const document = parseDocument(text, file);
  const repeated = [...iterator(document)].flatMap(({ node, phase }) =>
    node.type === 'Object' && phase === 'enter' ? repeatedKeys(node as ObjectNode) : [],
  );
  if (repeated.length > 0) throw new ConfigError(...repeated.map((problem) => `${file}: ${problem}`));
  return evaluate(document);
};

const parseDocument = (text: string, file: string): DocumentNode => {
  try {
    return parse(text, { mode: 'jsonc', allowTrailingCommas: true });
  } catch (error) {
    const location = error as Location;
    if (location.offset === undefined) throw new ConfigError(`${file}: is not JSON: ${(error as Error).message}`);
    // In a path such as "C:\users", the parser stops after the backslash.
    const found = text[location.offset - 1] === '\\' ? '\\' : text[location.offset];
    const [, advice] = ADVICE.find(([characters]) => found !== undefined && characters.includes(found)) ?? [];
    throw new ConfigError(`${file}: is not JSON: syntax error at ${positionText(location)}${advice === undefined ? '' : `. ${advice}`}`);
  }
};

const repeatedKeys = ({ members }: ObjectNode): string[] => {
  const firstLocations = new Map<unknown, Location>();
  return members.flatMap(({ name }) => {
    const key = evaluate(name);
    const first = firstLocations.get(key);
    if (first !== undefined)
      return `${JSON.stringify(key)} at ${positionText(name.loc.start)} repeats the key at ${positionText(first)}. Merge the two into one`;
    firstLocations.set(key, name.loc.start);
    return [];
  });
};

const positionText = ({ line, column }: Location): string => `line ${line}, column ${column}`;
