import { SynodError } from '../../errors.js';

/** A client's request. The model defines the available operations and their semantics. */
export interface Invocation {
  readonly op: string;
  /** The key that the operation touches, if it touches one. */
  readonly key?: string;
  /** The operation's argument. It must be a JSON value if the history is to be exported. */
  readonly arg?: unknown;
}

/**
 * One operation of a history: the request, the client, the times and the result. Operations that certainly never happened (refusals) do not
 * belong in a history.
 *
 * `ret` is null if the outcome is unknown. The operation may then take effect at any time after its call, even after the end of the
 * history, or never, unless `settledAt` bounds it. This includes operations that are still in flight when the history ends.
 *
 * One operation precedes another if it returned before the other was called. If both events have the same ms, the operations are
 * concurrent, because equal timestamps imply no order.
 */
export type HistoryOperation<I extends Invocation = Invocation, Result = unknown> = I & {
  readonly client: string;
  /** The operation's result. Ignored if `ret` is null. */
  readonly result?: Result | null;
  /** The call time in ms. */
  readonly call: number;
  /** The return time in ms, not before `call`. Null if the outcome is unknown. */
  readonly ret: number | null;
  /**
   * A time in ms that bounds an unknown outcome: the operation takes effect before any read that is called later, or never. Ignored unless
   * `ret` is null.
   */
  readonly settledAt?: number;
};

/** The input is not a valid history. The code is `BAD_OPERATION`. */
export class HistoryError extends SynodError {
  override readonly name = 'HistoryError';
}

const FIELDS = ['client', 'key', 'op', 'arg', 'result', 'call', 'ret', 'settledAt'] as const;
const FORMAT_HINT =
  'an operation is {"client": string, "key"?: string, "op": string, "arg"?: any, "result"?: any, "call": ms, "ret": ms not before call, or null if unknown, "settledAt"?: ms}';

/**
 * Serializes a history as JSON lines, one operation per line, for storage or for another checker (Porcupine, Knossos). Throws
 * `HistoryError` (`BAD_OPERATION`) for a value that JSON would not preserve, such as a bigint, NaN or a Map.
 */
export const historyLines = (history: readonly HistoryOperation[]): string =>
  history
    .map((operation, index) => {
      const problem = problemWith(operation);
      if (problem !== undefined) throw badOperation(index, problem);
      const ordered = Object.fromEntries(FIELDS.map((field) => [field, operation[field]]));
      const exact = (name: string, value: unknown): unknown => {
        if (isJson(value) || (value === undefined && name !== '')) return value;
        throw badOperation(index, `${name} holds ${typeof value === 'object' ? 'a non-plain object' : String(value)}`);
      };
      return `${JSON.stringify(ordered, exact)}\n`;
    })
    .join('');

/** Validates a history. Throws `HistoryError` (`BAD_OPERATION`) at the first invalid operation. */
export const requireHistory = (history: readonly HistoryOperation[]): void => {
  for (const [index, operation] of history.entries()) {
    const problem = problemWith(operation);
    if (problem !== undefined) throw badOperation(index, problem);
  }
};

/** Returns the reason why `value` is not a valid operation, or undefined if it is valid. */
const problemWith = (value: unknown): string | undefined => {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return `found ${formatValue(value)}`;
  const { client, key, op, call, ret, settledAt } = value as Readonly<Record<string, unknown>>;
  const unknownField = Object.keys(value).find((name) => !(FIELDS as readonly string[]).includes(name));
  if (unknownField !== undefined) return `found a field ${JSON.stringify(unknownField)}`;
  if (typeof client !== 'string') return `found client ${formatValue(client)}`;
  if (key !== undefined && typeof key !== 'string') return `found key ${formatValue(key)}`;
  if (typeof op !== 'string') return `found op ${formatValue(op)}`;
  if (!Number.isFinite(call)) return `found call ${formatValue(call)}`;
  if (ret !== null && !Number.isFinite(ret)) return `found ret ${formatValue(ret)}`;
  if (ret !== null && (ret as number) < (call as number)) return `found ret ${ret}, before call ${call}`;
  if (settledAt !== undefined && !Number.isFinite(settledAt)) return `found settledAt ${formatValue(settledAt)}`;
  return undefined;
};

const badOperation = (index: number, found: string): HistoryError =>
  new HistoryError('BAD_OPERATION', `operation ${index} of the history (counted from 0): ${found}; ${FORMAT_HINT}`);

const isJson = (value: unknown): boolean => {
  if (value === null || typeof value === 'string' || typeof value === 'boolean') return true;
  if (typeof value === 'number') return Number.isFinite(value);
  if (typeof value !== 'object') return false;
  return Array.isArray(value) || [Object.prototype, null].includes(Object.getPrototypeOf(value));
};

const formatValue = (value: unknown): string => (value === undefined ? 'nothing' : shortened(JSON.stringify(value) ?? String(value)));

const shortened = (text: string): string => (text.length <= 80 ? text : `${text.slice(0, 77)}...`);
