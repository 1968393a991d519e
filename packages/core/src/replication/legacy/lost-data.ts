import type { FindLostData } from '../values/adopter.js';
import { Shape } from '../values/container-contents.js';
import { lostKeyProblem } from '../values/data-types.js';
import { codeOf } from '../values/source-text.js';

/** Matches the declaration of a private field of an instance, or what compilers for older targets make of one. */
const PRIVATE_FIELD = /(?<!\.|\bstatic\s*)#[\p{ID_Continue}$]+\s*[=;}\n]|(?:[pP]rivate(?:Add|Field\w*)\)?|\b_\w+\.set)\(this,/u;

const PROBLEMS = new WeakMap<object, string | undefined>();

/** Describes what a class or its ancestors hide. Only its source text reveals a private field. */
const problemOf = (prototype: object | null): string | undefined => {
  if (prototype === null || Object.getPrototypeOf(prototype) === null) return undefined;
  if (!PROBLEMS.has(prototype)) PROBLEMS.set(prototype, inspect(prototype));
  return PROBLEMS.get(prototype);
};

const inspect = (prototype: object): string | undefined => {
  const members = Object.getOwnPropertyDescriptors(prototype);
  const type: unknown = Object.getOwnPropertyDescriptor(prototype, 'constructor')?.value;
  const source = codeOf(type);
  if (/^function \w*\(\) \{\s*\[native code\]/.test(source)) return undefined;
  const accessor = Object.keys(members).find((name) => !('value' in (members[name] as PropertyDescriptor)));
  if (accessor !== undefined) return `the accessor "${accessor}"`;
  return PRIVATE_FIELD.test(source) ? 'private fields' : problemOf(Object.getPrototypeOf(prototype));
};

/** Describes an instance whose copy would lack data, with the remedy. Returns undefined for any other object. The caller handles `toJSON`. */
const hiddenFieldsOf = (instance: object): string | undefined => {
  const prototype: object | null = Object.getPrototypeOf(instance);
  const problem = problemOf(prototype);
  return (
    problem &&
    `an instance of ${prototype?.constructor?.name || 'a class'} with ${problem} (use a plain object, or give the class a toJSON method)`
  );
};

/** True if a collection or date has a prototype in addition to its built-in one and `Object.prototype`, in any realm. */
const isSubclassInstance = (value: object): boolean => {
  let prototypes = 0;
  for (let each = Object.getPrototypeOf(value); each !== null; each = Object.getPrototypeOf(each)) prototypes++;
  return prototypes > 2;
};

/** The refusals of log format 11, which converts all other instances to their data. */
export const findLostData: FindLostData = (value, kind) => {
  const isRecord = kind === Shape.Record || kind === Shape.Dictionary;
  const hiddenFields = kind === 'instance' || (!isRecord && isSubclassInstance(value)) ? hiddenFieldsOf(value) : undefined;
  if (hiddenFields !== undefined || kind === 'instance') return hiddenFields && ` is ${hiddenFields}`;
  const named = isRecord || kind === Shape.SparseArray ? [] : Object.keys(value);
  const key =
    named[kind === Shape.Array ? (value as unknown[]).length : 0] ??
    Object.getOwnPropertySymbols(value).find((symbol) => Object.prototype.propertyIsEnumerable.call(value, symbol));
  return key === undefined ? undefined : lostKeyProblem(key);
};
