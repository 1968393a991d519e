/**
 * Aliases between the standard option names and those of earlier releases. Users may give either, but the earlier names are deprecated. The
 * resolved options, which plug-ins read, keep the earlier names.
 */
export const STANDARD_OPTION_NAMES: Readonly<Record<string, string>> = {
  least: 'min',
  most: 'max',
  patience: 'timeout',
  calm: 'cooldown',
  backOff: 'backoff',
};

/** A range of durations in ms, as given in a protocol's settings. */
export interface DurationRange {
  readonly min?: number;
  readonly max?: number;
  /** @deprecated Use `min`. */
  readonly least?: number;
  /** @deprecated Use `max`. */
  readonly most?: number;
}

/** A deep partial of a protocol's effective options, in which a range of durations is a `DurationRange`. */
export type SettingsOf<Options> = {
  readonly [Name in keyof Options]?: Options[Name] extends { readonly least: number }
    ? DurationRange
    : Options[Name] extends object
      ? Partial<Options[Name]>
      : Options[Name];
};
