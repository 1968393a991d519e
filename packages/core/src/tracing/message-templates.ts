/** The fields of a message or an event. */
export type Fields = Readonly<Record<string, unknown>>;

/** Formats a message or an event: a template in which `{field}` is replaced by that field's value, or a function of all fields. */
export type Phrase = string | ((fields: Fields) => string);

/** Human-readable templates for a protocol's messages and events. A message or event without a template is shown as its name and fields. */
export interface Phrasebook {
  /** Templates for messages, by `kind`. For example: "promise {ballot}". */
  readonly messages?: Readonly<Record<string, Phrase>>;
  /** Templates for the events that roles trace, by `event`. For example: "promises {ballot}". */
  readonly events?: Readonly<Record<string, Phrase>>;
  /** The names of periodic or redundant messages and events, which a transcript's default filter (`story`) omits. */
  readonly routine?: { readonly messages?: readonly string[]; readonly events?: readonly string[] };
}

/**
 * Formats the message or event `name` for a transcript, using its template in `phrases`. Without a template, prints its name and fields.
 */
export const phrase = (phrases: Readonly<Record<string, Phrase>> | undefined, name: string, fields: Fields): string => {
  const template = phrases !== undefined && Object.hasOwn(phrases, name) ? phrases[name] : undefined;
  if (template === undefined) return [words(name), ...formatFields(fields)].join(' ');
  return typeof template === 'function'
    ? template(fields)
    : template.replace(/\{(\w+)\}/g, (_, field: string) => formatValue(fields[field]));
};

/**
 * Formats a value briefly for a transcript. A ballot, whether given as a string or as an object, appears as `3.a` (round 3 of node a), and
 * a Fast Paxos step of that ballot as `3.a-1`.
 */
export const formatValue = (value: unknown): string => {
  if (isBallot(value)) return value.round === 0 ? '⊥' : `${value.round}.${value.node}${value.step || ''}`;
  if (value instanceof Uint8Array) return `${value.length} bytes`;
  if (Array.isArray(value)) return isShort(value) ? value.map(formatValue).join(', ') : `[${value.length}]`;
  if (typeof value === 'object' && value !== null) return truncate(JSON.stringify(value));
  return truncate(String(value));
};

/** Formats the slot range of a message or an event: `slot 17`, or `slots 17-18`. */
export const formatSlots = ({ first, count, entries }: Fields): string => {
  const slotCount = Array.isArray(entries) ? entries.length : Number(count);
  return slotCount === 1 ? `slot ${first}` : `slots ${first}-${Number(first) + slotCount - 1}`;
};

/** Returns true if a list, such as one of node names, is short enough to print in full. Other lists are printed as their length. */
const isShort = (values: readonly unknown[]): boolean =>
  values.length > 0 &&
  values.length <= 7 &&
  values.every((value) => typeof value === 'string' || typeof value === 'number' || isBallot(value));

const isBallot = (value: unknown): value is { readonly round: number; readonly node: string; readonly step?: number } => {
  if (typeof value !== 'object' || value === null) return false;
  const { round, node, step, ...rest } = value as Fields;
  if (typeof round !== 'number' || typeof node !== 'string' || Object.keys(rest).length > 0) return false;
  return step === undefined || typeof step === 'number';
};

/** Formats fields in order of importance: the ballot, the slots, then all other short fields. */
const formatFields = (fields: Fields): string[] => {
  const { kind: _kind, ballot, ...rest } = fields;
  const others: Record<string, unknown> = rest;
  const parts: string[] = ballot === undefined ? [] : [formatValue(ballot)];
  if (others.first !== undefined && (Array.isArray(others.entries) || typeof others.count === 'number')) {
    parts.push(formatSlots(others));
    for (const field of ['first', 'entries', 'count']) delete others[field];
  }
  for (const [name, value] of Object.entries(others)) {
    if (value === undefined || value === '') continue;
    if (value === true) parts.push(words(name));
    else if (value === false) parts.push(`not ${words(name)}`);
    else if (Array.isArray(value)) parts.push(isShort(value) ? `${words(name)} ${formatValue(value)}` : `${value.length} ${words(name)}`);
    else if (typeof value !== 'object' || isBallot(value) || value instanceof Uint8Array)
      parts.push(`${words(name)} ${formatValue(value)}`);
  }
  return parts;
};

/** Splits a camelCase name into words: `catchUp` becomes `catch up`. */
const words = (name: string): string => name.replace(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);

const MAX_VALUE_CHARACTERS = 60;

const truncate = (text: string): string => (text.length > MAX_VALUE_CHARACTERS ? `${text.slice(0, MAX_VALUE_CHARACTERS - 1)}…` : text);
