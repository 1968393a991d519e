import { kindOf } from './plain-data.js';

/** An object of `Temporal`. The type is structural, because a program need not have the declarations of `Temporal`. */
export interface TemporalValue {
  readonly [Symbol.toStringTag]: `Temporal.${string}`;
}

interface TemporalClass {
  new (...parts: unknown[]): TemporalValue;
  from(text: string): TemporalValue;
}

interface TextFormat {
  write(value: TemporalValue): string;
  read(type: TemporalClass, text: string): TemporalValue;
}

const isoText = (value: TemporalValue, options?: object): string => (value as { toString(options?: object): string }).toString(options);

const fieldsText = (value: TemporalValue, names: readonly string[]): string => names.map((name) => Reflect.get(value, name)).join(' ');

const ISO_TEXT: TextFormat = { write: isoText, read: (type, text) => type.from(text) };

/** A date that lacks its day or its year keeps a reference value for it, which `equals` compares and `from` would reset. */
const partialDate = (argumentsOf: (year: number, month: number, day: number, calendar: unknown) => unknown[]): TextFormat => ({
  write: (value) => isoText(value, { calendarName: 'always' }),
  read(type, text) {
    const [, year, month, day, calendar] = /^([+-]?\d+)-(\d\d)-(\d\d)\[u-ca=(.+)\]$/.exec(text) ?? [];
    return new type(...argumentsOf(Number(year), Number(month), Number(day), calendar));
  },
});

const DURATION_UNITS = 'years months weeks days hours minutes seconds milliseconds microseconds nanoseconds'.split(' ');

/** The text from which each type is restored exactly. These texts are persisted. */
const FORMATS = {
  'Temporal.Instant': ISO_TEXT,
  'Temporal.PlainDate': ISO_TEXT,
  'Temporal.PlainTime': ISO_TEXT,
  'Temporal.PlainDateTime': ISO_TEXT,
  'Temporal.PlainYearMonth': partialDate((year, month, day, calendar) => [year, month, calendar, day]),
  'Temporal.PlainMonthDay': partialDate((year, month, day, calendar) => [month, day, calendar, year]),
  // The ISO text has an offset, which a node with other rules for the time zone would reject.
  'Temporal.ZonedDateTime': {
    write: (value) => fieldsText(value, ['epochNanoseconds', 'timeZoneId', 'calendarId']),
    read(type, text) {
      const [nanoseconds = '', ...ids] = text.split(' ');
      return new type(BigInt(nanoseconds), ...ids);
    },
  },
  // The ISO text turns 1,500 milliseconds into a second and 500 milliseconds.
  'Temporal.Duration': {
    write: (value) => fieldsText(value, DURATION_UNITS),
    read: (type, text) => new type(...text.split(' ').map(Number)),
  },
} satisfies Record<string, TextFormat>;

type TemporalType = keyof typeof FORMATS;

export const TEMPORAL_TYPES = Object.keys(FORMATS) as TemporalType[];

const isTemporalType = (type: string): type is TemporalType => Object.hasOwn(FORMATS, type);

export const isTemporal = (value: object): value is TemporalValue => {
  const tag: unknown = (value as Partial<TemporalValue>)[Symbol.toStringTag];
  return typeof tag === 'string' && isTemporalType(tag);
};

/** Returns a text that is equal only for objects of one type that have the same contents. */
export const textOfTemporal = (value: TemporalValue): string => FORMATS[kindOf(value) as TemporalType].write(value);

/** The inverse of `textOfTemporal`. Throws on any other type or text, and on a platform without `Temporal`. */
export const temporalOf = (type: string, text: string): TemporalValue => {
  const { Temporal } = globalThis as { readonly Temporal?: Readonly<Record<string, TemporalClass>> };
  if (!isTemporalType(type) || Temporal === undefined) throw new TypeError(`the data has the type ${type}, which this platform lacks`);
  return FORMATS[type].read(Temporal[type.slice('Temporal.'.length)] as TemporalClass, text);
};
