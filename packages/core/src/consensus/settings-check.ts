import { ConfigurationError } from '../errors.js';
import { unknownOptions } from '../text/option-names.js';

/** A deep partial of a protocol's effective options. */
export type SettingsOf<Options> = {
  readonly [Name in keyof Options]?: Options[Name] extends object ? Partial<Options[Name]> : Options[Name];
};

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
   * level. Throws `ConfigurationError` (`BAD_OPTION`), naming the option.
   */
  withDefaults<Options extends object>(given: unknown, defaults: Options, path = ''): Options {
    const names = [...Object.keys(defaults), ...(path === '' ? this.uncheckedOptions : [])];
    const at = (name: string): string => joinPath(path, name);
    if (typeof given !== 'object' || given === null)
      return this.refuse(`${path || 'the argument'} is ${shown(given)}; it must be an object with any of ${names.join(', ')}`);
    for (const name of unknownOptions(given, names)) this.refuse(`there is no option ${at(name)}; there are ${names.map(at).join(', ')}`);
    return Object.fromEntries(
      Object.entries(defaults).map(([name, value]) => {
        if (!Object.hasOwn(given, name)) return [name, value];
        const own = (given as Readonly<Record<string, unknown>>)[name];
        if (typeof value === 'string') return [name, this.#checkEnum(own, at(name))];
        if (typeof value === 'boolean')
          return [name, typeof own === 'boolean' ? own : this.refuse(`${at(name)} is ${shown(own)}; it must be true or false`)];
        return [name, typeof value === 'object' ? this.withDefaults(own, value, at(name)) : this.#checkNumber(own, at(name))];
      }),
    ) as Options;
  }

  /** Throws `ConfigurationError` (`BAD_OPTION`) if the option at `path`, a range of durations in ms, has a max below its min. */
  checkRange({ min, max }: { readonly min: number; readonly max: number }, path: string): void {
    if (max < min) this.refuse(`${path}.max is ${max} ms, below ${path}.min, ${min} ms`);
  }

  #checkEnum(given: unknown, path: string): string {
    const allowedValues = this.allowedValues[path] ?? [];
    const match = allowedValues.find((one) => one === given);
    return match ?? this.refuse(`${path} is ${shown(given)}; it must be ${allowedValues.map(shown).join(' or ')}`);
  }

  #checkNumber(given: unknown, path: string): number {
    const isDuration = this.durationPaths.includes(path);
    const min = this.zeroAllowed.includes(path) ? 0 : 1;
    if (typeof given === 'number' && (isDuration ? given > 0 && Number.isFinite(given) : given >= min && Number.isSafeInteger(given)))
      return given;
    return this.refuse(
      `${path} is ${shown(given)}; it must be ${isDuration ? 'a number above 0' : `a whole number from ${min} to ${Number.MAX_SAFE_INTEGER}`}`,
    );
  }
}

/** Formats a value for a human-readable message. */
export const shown = (value: unknown): string => {
  if (typeof value === 'string') return JSON.stringify(value);
  return typeof value === 'object' && value !== null ? 'an object' : String(value);
};
