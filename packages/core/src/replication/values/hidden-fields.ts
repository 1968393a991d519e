import { codeOf } from './source-text.js';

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
export const hiddenFieldsOf = (instance: object): string | undefined => {
  const prototype: object | null = Object.getPrototypeOf(instance);
  const problem = problemOf(prototype);
  return (
    problem &&
    `an instance of ${prototype?.constructor?.name || 'a class'} with ${problem} (use a plain object, or give the class a toJSON method)`
  );
};
