import { RefusedError } from '@synod/core';
import { markPermanent } from '../encoding/permanent-error.js';

/** The methods of `Object.prototype` that programs call on their data. All its other members are ordinary keys of a state. */
const CALLABLE_NAMES = ['hasOwnProperty', 'isPrototypeOf', 'propertyIsEnumerable', 'toLocaleString', 'toString', 'valueOf'];
const FUNCTION_MEMBERS: readonly PropertyKey[] = ['apply', 'bind', 'call', 'length', 'name'];

type Method = (...args: never[]) => unknown;

const refuseAsData = ({ name }: Method): never => {
  const problem = `the key ${JSON.stringify(name)} names a built-in method, and was used as data of the state`;
  throw markPermanent(new RefusedError('BAD_KEY', `${problem}. Check for it with Object.hasOwn, or keep arbitrary keys in a Map`));
};

const CALL_ONLY: ProxyHandler<Method> = {
  get: (method, key) => {
    if (!FUNCTION_MEMBERS.includes(key)) return key === Symbol.species ? undefined : refuseAsData(method);
    const member: unknown = Reflect.get(method, key);
    return typeof member === 'function' ? callOnly(member as Method) : member;
  },
  set: refuseAsData,
  defineProperty: refuseAsData,
  deleteProperty: refuseAsData,
};

const proxies = new WeakMap<Method, Method>();

/** Returns a built-in method in a form that can only be called, so that a key from a caller cannot lead a write out of the state. */
export const callOnly = (method: Method): Method => {
  let proxy = proxies.get(method);
  if (proxy === undefined) proxies.set(method, (proxy = new Proxy(method, CALL_ONLY)));
  return proxy;
};

/** What a record of a state inherits. */
export const RECORD_MEMBERS: ReadonlyMap<PropertyKey, Method> = new Map(
  CALLABLE_NAMES.map((name) => [name, callOnly(Reflect.get(Object.prototype, name))]),
);

/** Gives `RECORD_MEMBERS` to a record that has no view. It lists no members, so that the record remains plain data. */
export const RECORD_PROTOTYPE: object = new Proxy(Object.create(null), { get: (_, key) => RECORD_MEMBERS.get(key) });
