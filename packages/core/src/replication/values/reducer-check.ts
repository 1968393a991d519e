import { sameBytes } from '../../encoding/byte-reader-writer.js';
import { detach } from './detach.js';
import { isRecord } from './field-outline.js';
import { mentions } from './mentions.js';
import { isObject, OwnedObject, rawOf } from './owned-object.js';
import { kindOf } from './plain-data.js';
import { tryEncode } from './reducer-warning.js';
import { codeOf } from './source-text.js';

/** What the source of a command shows. */
interface Traits {
  /** It has no write, and calls nothing that could make one. */
  readonly isPure: boolean;
  /** It visits the keys of a variable one by one, which is no copy. */
  readonly visitsKeys: boolean;
  readonly extendsArray: boolean;
}

const WRITE = /\+\+|--|\bdelete\b|(?:\.[\w$]+|\])\s*[-+*/%&|^?]*=(?![=>])/;
const CALL = /(?:(?:Math)?\.?[\w$]+|[\]).])(?=\s*\()/g;
const HARMLESS_CALL =
  /^(?:Math\..*|if|switch|return|function|\.(?:at|concat|filter|find|includes|map|now|reduce|slice|some|with|to[A-Z].*))$/;
const NAMED_CALLBACK = /\.(?:filter|find|map|reduce|some)\([\w$.]+[,)]/;

const traitsByFunction = new WeakMap<object, Traits>();

const traitsOf = (run: object): Traits =>
  traitsByFunction.getOrInsertComputed(run, () => {
    // The name of a method looks like a call.
    const code = codeOf(run).replace(/^[\w$\s]+\(/, '(');
    const callsHelper = NAMED_CALLBACK.test(code) || (code.match(CALL) ?? []).some((name) => !HARMLESS_CALL.test(name));
    return {
      isPure: !code.includes('[native code]') && !WRITE.test(code) && !callsHelper,
      visitsKeys: /Object\.(?:keys|values|entries)\([\w$]+\)| in [\w$]+\)/.test(code),
      extendsArray: /\.\.\.|\.concat\(/.test(code),
    };
  });

const differs = (one: unknown, other: unknown): boolean => {
  if (!isObject(one) || !isObject(other)) return !Object.is(one, other);
  if (rawOf(one) === rawOf(other)) return false;
  const [first, second] = [tryEncode(one, detach), tryEncode(other, detach)];
  return first !== undefined && second !== undefined && !sameBytes(first, second);
};

const isCollection = (part: unknown): boolean => isObject(part) && Symbol.iterator in part;

/** Returns true for another form of a stored object, such as a date as text. */
const isConverted = (stored: unknown, returned: unknown): boolean =>
  isObject(stored) && returned !== null && returned !== undefined && kindOf(stored) !== kindOf(Object(returned));

const extendsItems = (items: readonly unknown[], result: readonly unknown[]): boolean =>
  result.length > items.length && [0, result.length - items.length].some((start) => items.every((item, i) => item === result[start + i]));

/**
 * Returns true if a command that has written nothing has returned the next state, as a reducer does. The shape of the result proves
 * nothing: `{ items: [] }` may list what a command has removed. So the command must also have copied the state, or be unable to write.
 * `hasListedState` is true if it has enumerated the keys of `state`.
 */
export const isNextState = (state: unknown, command: unknown, result: object, run: object, hasListedState: boolean): boolean => {
  if (OwnedObject.has(rawOf(result) as object)) return false;
  const { isPure, visitsKeys, extendsArray } = traitsOf(run);
  if (Array.isArray(state)) return isPure && extendsArray && Array.isArray(result) && extendsItems(state, result);
  const isCopied = hasListedState && !visitsKeys;
  if (!(isPure || isCopied) || !isRecord(state) || !isRecord(result)) return false;
  const keys = Object.keys(result);
  // A number in place of a collection is a report.
  if (keys.some((key) => typeof result[key] === 'number' && Object.hasOwn(state, key) && isCollection(state[key]))) return false;
  const added = keys.filter((key) => !Object.hasOwn(state, key));
  const isChanged = (key: string): boolean => (isPure || !isConverted(state[key], result[key])) && differs(state[key], result[key]);
  const hasChangedField = (): boolean => keys.some((key) => Object.hasOwn(state, key) && isChanged(key));
  if (!isCopied) return added.length === 0 && hasChangedField() && keys.length === Object.keys(state).length;
  const changedKeys = [...added, ...Object.keys(state).filter((key) => !Object.hasOwn(result, key))];
  // A reducer of a dictionary adds or removes the key that its caller has named.
  return changedKeys.length === 0 ? hasChangedField() : changedKeys.length === 1 && mentions(command, (text) => text === changedKeys[0]);
};

export const reducerError = (): TypeError =>
  new TypeError(
    'it returned the next state and changed nothing, but a result only goes to the caller. Change the value in place, as in value.total += 1 or Object.assign(value, next). If the result is only a preview, make the function a read. Return an edited copy within another object, as in { view }',
  );
