import type { Act } from '../history/scene.js';

/** So many colours there are in style.css. */
export const COLOURS = 6;

const MOST_KEPT = 1000;

/** The colours of what clients ask for, in the order in which they do: boxes, votes and messages have the one of their value. */
export class Values {
  readonly #texts: readonly string[];
  /** By the words of messages, which are asked for in each frame. */
  readonly #colours = new Map<string, string | undefined>();

  /** `asked`: what was done in a history, or the texts themselves. */
  constructor(asked: readonly (Act | string)[]) {
    const texts = asked.flatMap((each) => (typeof each === 'string' ? each : each.do === 'propose' ? each.text : []));
    this.#texts = [...new Set(texts)];
  }

  /** As CSS has it; undefined for what nobody asked for, such as a no-op. */
  colourOf(text: string | undefined): string | undefined {
    const i = this.#texts.indexOf(text ?? '');
    return i === -1 ? undefined : `var(--value-${i % COLOURS})`;
  }

  /** Of the value that a message tells of, if any: the last one, if there are several. */
  colourIn(words: string): string | undefined {
    if (this.#colours.size > MOST_KEPT) this.#colours.clear();
    if (!this.#colours.has(words)) this.#colours.set(words, this.#find(words));
    return this.#colours.get(words);
  }

  #find(words: string): string | undefined {
    const found = this.#texts
      .map((text) => ({ text, at: ` ${words} `.search(new RegExp(`[^\\p{L}\\p{N}]${escaped(text)}[^\\p{L}\\p{N}]`, 'u')) }))
      .sort((one, other) => other.at - one.at)[0];
    return found === undefined || found.at === -1 ? undefined : this.colourOf(found.text);
  }
}

const escaped = (text: string): string => text.replace(/[$()*+.?[\\\]^{|}/]/g, '\\$&');

/** The colour, for the style of an element that `style.css` paints with it. */
export const painted = (colour: string | undefined): Readonly<Record<string, string>> =>
  colour === undefined ? {} : { '--value': colour };
