import type { Act } from '../history/scenario.js';

/** The number of value colors defined in style.css. */
export const COLOURS = 6;

const MAX_CACHED_COLOURS = 1000;

/**
 * Assigns a color to each proposed value, in order of proposal. The diagram draws slots, votes and messages in the color of their value.
 */
export class ValueColors {
  readonly #texts: readonly string[];
  /** Cache of colors by message description, since they are looked up in every animation frame. */
  readonly #colours = new Map<string, string | undefined>();

  /** `proposals` lists the values to color: either directly, or as the user actions that proposed them. */
  constructor(proposals: readonly (Act | string)[]) {
    const texts = proposals.flatMap((each) => (typeof each === 'string' ? each : each.do === 'propose' ? each.text : []));
    this.#texts = [...new Set(texts)];
  }

  /** Returns a value's CSS color, or undefined if no client proposed it, as with a no-op. A batch has the color of its first value. */
  colorOf(text = ''): string | undefined {
    const exact = this.#texts.indexOf(text);
    const i = exact === -1 ? this.#texts.findIndex((first) => text.startsWith(`${first}, `)) : exact;
    return i === -1 ? undefined : `var(--value-${i % COLOURS})`;
  }

  /** Returns the color of the value that a message's description mentions, if any. If it mentions several, the last one counts. */
  colorOfMentionedValue(description: string): string | undefined {
    if (this.#colours.size > MAX_CACHED_COLOURS) this.#colours.clear();
    return this.#colours.getOrInsertComputed(description, () => this.#find(description));
  }

  #find(description: string): string | undefined {
    const found = this.#texts
      .map((text) => ({ text, at: ` ${description} `.search(new RegExp(`[^\\p{L}\\p{N}]${escaped(text)}[^\\p{L}\\p{N}]`, 'u')) }))
      .sort((one, other) => other.at - one.at)[0];
    return found === undefined || found.at === -1 ? undefined : this.colorOf(found.text);
  }
}

const escaped = (text: string): string => text.replace(/[$()*+.?[\\\]^{|}/]/g, '\\$&');

/** Returns the inline style that passes a color to `style.css`. */
export const painted = (colour: string | undefined): Readonly<Record<string, string>> =>
  colour === undefined ? {} : { '--value': colour };
