import { readFileSync } from 'node:fs';
import { parseSync, Visitor } from 'rolldown/utils';
import type { Mutant } from '../mutants/index.js';
import { type Edit, editsOf } from './edits.js';

/** The global array with one element for each planted mutant, which is 1 while the mutant is active. */
export const SWITCHES = 'synodMutantSwitches';

/** Code that is evaluated on every call, and so can be replaced at run time: the inside of a block, or an expression. */
interface Site {
  readonly start: number;
  readonly end: number;
  readonly isBlock: boolean;
}

/** An edit, with the mutant that it belongs to and the index of that mutant's switch. */
interface Switched extends Edit {
  readonly name: string;
  readonly index: number;
}

/**
 * Mutant schemata (Untch, Offutt and Harrold, 1993): returns the text of each compiled file that the mutants change, by URL, with every
 * change behind a run-time switch. One process can then try all mutants, and loads and optimizes the product only once.
 */
export const switchedSources = (mutants: readonly Mutant[]): ReadonlyMap<string, string> => {
  const edits = mutants.flatMap((mutant, index) => editsOf(mutant).map((edit) => ({ ...edit, name: mutant.name, index })));
  const urls = new Set(edits.map(({ url }) => url));
  const editsIn = (url: string): readonly Switched[] => edits.filter((edit) => edit.url === url);
  return new Map([...urls].map((url) => [url, withSwitches(readFileSync(new URL(url), 'utf8'), editsIn(url))]));
};

const contains = (outer: Pick<Site, 'start' | 'end'>, inner: Pick<Site, 'start' | 'end'>): boolean =>
  outer.start <= inner.start && inner.end <= outer.end;

/** Replaces the innermost site around each edit by a choice between an edited copy and the original. */
const withSwitches = (source: string, edits: readonly Switched[]): string => {
  const all = sitesIn(source);
  const siteOf = new Map(edits.map((edit) => [edit, all.findLast((site) => contains(site, edit))]));
  for (const [{ name }, site] of siteOf)
    if (site === undefined) throw new Error(`mutant ${name} changes code outside a function body, which cannot be switched at run time`);
  const sites = all.filter((site) => [...siteOf.values()].includes(site));

  /** Returns the text of a range, with `parts` replaced. The parts are in source order, and nested parts are skipped. */
  const spliced = <Part extends Site | Edit>(range: Site, parts: readonly Part[], textOf: (part: Part) => string): string => {
    let text = '';
    let offset = range.start;
    for (const part of parts) {
      if (part === range || part.start < offset || !contains(range, part)) continue;
      text += source.slice(offset, part.start) + textOf(part);
      offset = part.end;
    }
    return text + source.slice(offset, range.end);
  };
  const switched = (site: Site): string => {
    const indexes = new Set(edits.filter((edit) => siteOf.get(edit) === site).map(({ index }) => index));
    return [...indexes].reduce(
      (otherwise, index) => {
        const own = edits.filter((edit) => edit.index === index).sort((a, b) => a.start - b.start);
        const edited = spliced(site, own, ({ text }) => text);
        const isActive = `${SWITCHES}[${index}]`;
        return site.isBlock ? `if (${isActive}) {${edited}} else {${otherwise}}` : `(${isActive} ? (${edited}) : (${otherwise}))`;
      },
      spliced(site, sites, switched),
    );
  };
  return spliced({ start: 0, end: source.length, isBlock: true }, sites, switched);
};

/** Returns all sites in source order, each before the sites that it contains. */
const sitesIn = (source: string): readonly Site[] => {
  const sites: Site[] = [];
  new Visitor({
    BlockStatement: ({ start, end }) => void sites.push({ start: start + 1, end: end - 1, isBlock: true }),
    ArrowFunctionExpression: ({ expression, body: { start, end } }) => {
      if (expression) sites.push({ start, end, isBlock: false });
    },
    PropertyDefinition: ({ value, static: isStatic }) => {
      if (value !== null && !isStatic) sites.push({ start: value.start, end: value.end, isBlock: false });
    },
  }).visit(parseSync('compiled.js', source).program);
  return sites.sort((a, b) => a.start - b.start || b.end - a.end);
};
