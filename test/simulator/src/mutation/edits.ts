import { readFileSync } from 'node:fs';
import type { Mutant, Piece } from '../mutants/index.js';

/** One change that a mutant makes to a compiled file. */
export interface Edit {
  /** The URL of the compiled file. */
  readonly url: string;
  /** The offsets of the replaced range. */
  readonly start: number;
  readonly end: number;
  readonly text: string;
}

/** Locates the changes of a mutant. Throws if a search text does not occur exactly once, which means that the product has changed. */
export const editsOf = ({ name, also, ...first }: Mutant): readonly Edit[] =>
  [first, ...[also ?? []].flat()].map((piece) => editOf(name, piece));

const editOf = (name: string, { file, find, replace }: Piece): Edit => {
  const compiled = file.replace('/src/', '/dist/').replace(/\.ts$/, '.js');
  const url = new URL(`../../../../${compiled}`, import.meta.url);
  const [before = '', ...after] = readFileSync(url, 'utf8').split(find);
  if (after.length !== 1)
    throw new Error(`mutant ${name}: ${JSON.stringify(find)} occurs ${after.length} times in ${compiled}, but must occur once`);
  if (find === replace) throw new Error(`mutant ${name} changes nothing`);
  // Only the part that differs has to be inside a function.
  const shorter = Math.min(find.length, replace.length);
  let prefix = 0;
  while (prefix < shorter && find[prefix] === replace[prefix]) prefix++;
  let suffix = 0;
  while (suffix < shorter - prefix && find.at(-1 - suffix) === replace.at(-1 - suffix)) suffix++;
  const start = before.length + prefix;
  return { url: url.href, start, end: before.length + find.length - suffix, text: replace.slice(prefix, replace.length - suffix) };
};
