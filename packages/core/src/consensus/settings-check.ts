import { ConfigurationError } from '../errors.js';
import { unknownOptions } from '../text/option-names.js';
import { STANDARD_OPTION_NAMES } from './option-aliases.js';

const joinPath = (path: string, name: string): string => (path === '' ? name : `${path}.${name}`);

/** Validates a protocol's options against their defaults, which are numbers, strings, booleans, or nested objects of these. */
export class SettingsCheck {
  /**
   * - `protocol`: the protocol's name as written in code.
   * - `durationPaths`: paths of the options that may be fractional; all others must be integers.
   * - `uncheckedOptions`: options that are not validated here.
   * - `zeroAllowed`: options that may be 0.
   * - `allowedValues`: the allowed values of each string option.
   */
  constructor(
    private readonly protocol: string,
    private readonly durationPaths: readonly string[],
    private readonly uncheckedOptions: readonly string[] = [],
    private readonly zeroAllowed: readonly string[] = [],
    private readonly allowedValues: Readonly<Record<string, readonly string[]>> = {},
  ) {}

  /** Throws a `ConfigurationError` (`BAD_OPTION`) whose message is prefixed with the protocol's name. */
  refuse(message: string): never {
    throw new ConfigurationError('BAD_OPTION', `${this.protocol}: ${message}`);
  }

  /**
   * Validates the given options and fills in defaults for the rest. `path` is the location of `defaults` within the options; '' at the top
   * level. `displayPath` is the same location as the caller spelled it. Throws `ConfigurationError` (`BAD_OPTION`), naming the option.
   */
  withDefaults<Options extends object>(given: unknown, defaults: Options, path = '', displayPath = path): Options {
    const names = [...Object.keys(defaults), ...(path === '' ? this.uncheckedOptions : [])];
    const standardName = (name: string): string => {
      const standard = STANDARD_OPTION_NAMES[name];
      return standard === undefined || !(name in defaults) || names.includes(standard) ? name : standard;
    };
    const allowed = names.map(standardName);
    const at = (name: string): string => joinPath(displayPath, name);
    if (typeof given !== 'object' || given === null)
      return this.refuse(`${displayPath || 'the argument'} is ${shown(given)}; it must be an object with any of ${allowed.join(', ')}`);
    for (const name of unknownOptions(given, [...names, ...allowed]))
      this.refuse(`there is no option ${at(name)}; there are ${allowed.map(at).join(', ')}`);
    return Object.fromEntries(
      Object.entries(defaults).map(([name, value]) => {
        const [used, duplicate] = [...new Set([standardName(name), name])].filter((one) => Object.hasOwn(given, one));
        if (used === undefined) return [name, value];
        if (duplicate !== undefined) this.refuse(`${at(duplicate)} is the deprecated name of ${at(used)}; give only ${at(used)}`);
        const own = (given as Readonly<Record<string, unknown>>)[used];
        const ownPath = joinPath(path, name);
        if (typeof value === 'string') return [name, this.#checkEnum(own, ownPath)];
        if (typeof value === 'boolean')
          return [name, typeof own === 'boolean' ? own : this.refuse(`${at(used)} is ${shown(own)}; it must be true or false`)];
        return [
          name,
          typeof value === 'object' ? this.withDefaults(own, value, ownPath, at(used)) : this.#checkNumber(own, ownPath, at(used)),
        ];
      }),
    ) as Options;
  }

  /** Throws `ConfigurationError` (`BAD_OPTION`) if the option at `path`, a range of durations in ms, has a max below its min. */
  checkRange({ least, most }: { readonly least: number; readonly most: number }, path: string): void {
    if (most < least) this.refuse(`${path}.max is ${most} ms, below ${path}.min, ${least} ms`);
  }

  #checkEnum(given: unknown, path: string): string {
    const allowedValues = this.allowedValues[path] ?? [];
    const match = allowedValues.find((one) => one === given);
    return match ?? this.refuse(`${path} is ${shown(given)}; it must be ${allowedValues.map(shown).join(' or ')}`);
  }

  #checkNumber(given: unknown, path: string, displayPath: string): number {
    const isDuration = this.durationPaths.includes(path);
    const min = this.zeroAllowed.includes(path) ? 0 : 1;
    if (typeof given === 'number' && (isDuration ? given > 0 && Number.isFinite(given) : given >= min && Number.isSafeInteger(given)))
      return given;
    return this.refuse(
      `${displayPath} is ${shown(given)}; it must be ${isDuration ? 'a number above 0' : `a whole number from ${min} to ${Number.MAX_SAFE_INTEGER}`}`,
    );
  }
}

/** Formats a value for a human-readable message. */
export const shown = (value: unknown): string => {
  if (typeof value === 'string') return JSON.stringify(value);
  return typeof value === 'object' && value !== null ? 'an object' : String(value);
};
