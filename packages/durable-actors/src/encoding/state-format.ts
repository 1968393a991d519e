import { RefusedError } from '@synod/core';
import type { FieldPath } from '@synod/core/internal';
import { markPermanent } from './permanent-error.js';
import { checkSize, decodeValue, type EncodedValue, encodeValue } from './values.js';

/** The stored form of a state: the number of migrations that it has passed, `COMPLETE_MARK` if it applies, a colon, and the encoded fields. */
export type StoredState = string;

/** The top-level fields of a state. */
export type Fields = Record<string, unknown>;

/** How the fields of a state differ from the declared ones, which are those of the initial state. */
interface FieldChanges {
  /** The undeclared top-level fields, which 0.14 would otherwise hide. Empty from log format 12 on. */
  readonly added: readonly string[];
  /** The fields that a turn has deleted: the name of a top-level one, or the path of a nested one. */
  readonly removed: readonly (string | FieldPath)[];
}

/** The field in which `FieldChanges` are stored, if there are any. */
const CHANGES_FIELD = '__synod__';
/** From log format 12 on, marks a state whose `removed` also lists the nested fields. */
const COMPLETE_MARK = '+';

export const versionOf = (stored: StoredState): number => Number.parseInt(stored, 10);

export const isComplete = (stored: StoredState): boolean => stored[stored.indexOf(':') - 1] === COMPLETE_MARK;

export const encodedFieldsOf = (stored: StoredState): EncodedValue => stored.slice(stored.indexOf(':') + 1);

/** Separates the decoded fields of a stored state from the paths of its deleted ones. Returns `stored` itself if it records no changes. */
export const splitChanges = (stored: Fields): { fields: Fields; removed: readonly FieldPath[] } => {
  if (!Object.hasOwn(stored, CHANGES_FIELD)) return { fields: stored, removed: [] };
  const { [CHANGES_FIELD]: record, ...fields } = stored;
  const { removed } = record as FieldChanges;
  // Up to 0.14, a deleted field is also stored as `undefined`. A node of 0.6 may have set it again, without updating the record.
  for (const field of removed) if (typeof field === 'string' && fields[field] === undefined) delete fields[field];
  return { fields, removed: removed.map((field) => (typeof field === 'string' ? [field] : field)) };
};

export const formatState = (version: number, form: 'complete' | 'legacy', encoded: EncodedValue, maxBytes: number): StoredState =>
  `${version}${form === 'complete' ? COMPLETE_MARK : ''}:${checkSize('state', encoded, maxBytes)}`;

/** Adds the record of changes to `encoded`, which is the encoding of `state`. */
export const joinChanges = (state: Fields, encoded: EncodedValue, added: readonly string[], paths: readonly FieldPath[]): EncodedValue => {
  if (Object.hasOwn(state, CHANGES_FIELD))
    throw markPermanent(new RefusedError('NOT_PLAIN_DATA', `state.${CHANGES_FIELD} is reserved. Keep arbitrary keys in a Map`));
  if (added.length + paths.length === 0) return encoded;
  const changes: FieldChanges = { added, removed: paths.map((path) => (path.length === 1 ? (path[0] as string) : path)) };
  return encodeValue('state', { ...(decodeValue(encoded) as Fields), [CHANGES_FIELD]: changes });
};
