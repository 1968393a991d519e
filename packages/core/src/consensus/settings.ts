import { ConfigurationError } from '../errors.js';
import { STANDARD_OPTION_NAMES } from './option-aliases.js';

const joined = (path: string, name: string): string => (path === '' ? name : `${path}.${name}`);

/** Validates a protocol's options against their defaults, which are numbers, strings, or nested objects of these. */
export class SettingsCheck {
  /**
   * - `protocol`: the protocol's name as written in code.
   * - `times`: paths of the options that may be fractional; all others must be integers.
   * - `besides`: options that are not validated here.
   * - `orNone`: options that may be 0.
   * - `words`: the allowed values of each string option.
   */
  constructor(
    private readonly protocol: string,
    private readonly times: readonly string[],
    private readonly besides: readonly string[] = [],
    private readonly orNone: readonly string[] = [],
    private readonly words: Readonly<Record<string, readonly string[]>> = {},
  ) {}

  /** Throws a `ConfigurationError` (`BAD_OPTION`) whose message is prefixed with the protocol's name. */
  refuse(what: string): never {
    throw new ConfigurationError('BAD_OPTION', `${this.protocol}: ${what}`);
  }

  /**
   * Validates the given options and fills in defaults for the rest. `path` is the location of `defaults` within the options; '' at the top
   * level. `shownPath` is the same location as the caller spelled it. Throws `ConfigurationError` (`BAD_OPTION`), naming the option.
   */
  merged<Options extends object>(given: unknown, defaults: Options, path = '', shownPath = path): Options {
    const names = [...Object.keys(defaults), ...(path === '' ? this.besides : [])];
    const standardName = (name: string): string => {
      const standard = STANDARD_OPTION_NAMES[name];
      return standard === undefined || !(name in defaults) || names.includes(standard) ? name : standard;
    };
    const allowed = names.map(standardName);
    const at = (name: string): string => joined(shownPath, name);
    if (typeof given !== 'object' || given === null)
      return this.refuse(`${shownPath || 'the argument'} is ${shown(given)}; it must be an object with any of ${allowed.join(', ')}`);
    for (const name of Object.keys(given))
      if (!names.includes(name) && !allowed.includes(name))
        this.refuse(`there is no option ${at(name)}; there are ${allowed.map(at).join(', ')}`);
    return Object.fromEntries(
      Object.entries(defaults).map(([name, value]) => {
        const [used, duplicate] = [...new Set([standardName(name), name])].filter((one) => Object.hasOwn(given, one));
        if (used === undefined) return [name, value];
        if (duplicate !== undefined) this.refuse(`${at(duplicate)} is the deprecated name of ${at(used)}; give only ${at(used)}`);
        const own = (given as Readonly<Record<string, unknown>>)[used];
        const ownPath = joined(path, name);
        if (typeof value === 'string') return [name, this.#word(own, ownPath)];
        return [name, typeof value === 'object' ? this.merged(own, value, ownPath, at(used)) : this.#number(own, ownPath, at(used))];
      }),
    ) as Options;
  }

  /** Checks a range of durations in ms. Throws `ConfigurationError` (`BAD_OPTION`) if its max is below its min. */
  ordered({ least, most }: { readonly least: number; readonly most: number }, path: string): void {
    if (most < least) this.refuse(`${path}.max is ${most} ms, below ${path}.min, ${least} ms`);
  }

  #word(given: unknown, path: string): string {
    const words = this.words[path] ?? [];
    const word = words.find((one) => one === given);
    return word ?? this.refuse(`${path} is ${shown(given)}; it must be ${words.map(shown).join(' or ')}`);
  }

  #number(given: unknown, path: string, shownPath: string): number {
    const time = this.times.includes(path);
    const least = this.orNone.includes(path) ? 0 : 1;
    if (typeof given === 'number' && (time ? given > 0 && Number.isFinite(given) : given >= least && Number.isSafeInteger(given)))
      return given;
    return this.refuse(
      `${shownPath} is ${shown(given)}; it must be ${time ? 'a number above 0' : `a whole number from ${least} to ${Number.MAX_SAFE_INTEGER}`}`,
    );
  }
}

/** Formats a value for a human-readable message. */
export const shown = (value: unknown): string => {
  if (typeof value === 'string') return JSON.stringify(value);
  return typeof value === 'object' && value !== null ? 'an object' : String(value);
};
