import { RefusedError, type RegisterClient, type RegisterParts, reject, type Versioned } from '@synod/core';
import type { Invocation, Model, Workload } from '@synod/core/simulation';
import { catchError, map, of, throwError } from 'rxjs';

/** The maximum length of a register's string. An append drops the oldest characters. */
const LONGEST = 60;
const FEW = ['a', 'b', 'c', 'd'];
/** Enough keys that some stay untouched for a while, which exposes a key that is not migrated. */
export const MANY = Array.from({ length: 40 }, (_, i) => `k${i}`);

const append = (text: string | null | undefined, more: string): string => `${text ?? ''}${more}`.slice(-LONGEST);

/** The changes, by the names that clients outside the topology use. */
export const registeredChanges: RegisterParts<string>['changes'] = {
  append: (text, more: string) => append(text, more),
  /** Writes only an empty register. A rejection returns the current value, which must be a chosen one. */
  claim: (text, name: string) => (text === undefined ? name : reject(text)),
};

/** Clients of registers that hold strings. */
export const registerWorkload = (keys: readonly string[] = FEW): Workload<RegisterClient<string>> => ({
  next: (random, id) => {
    const key = random.pick(keys);
    return random.pick<Invocation>([
      { op: 'read', key },
      { op: 'append', key, arg: `<${id}>` },
      { op: 'append', key, arg: `<${id}>` },
      { op: 'claim', key, arg: `(${id})` },
      { op: 'claim', key, arg: `(${id})` },
      { op: 'setOnce', key, arg: `[${id}]` },
      { op: 'delete', key },
    ]);
  },
  ask: (client, { op, key = '', arg }, deadline) => {
    const options = { deadline };
    switch (op) {
      case 'read':
        return client.read$(key, options);
      case 'setOnce':
        return client.setOnce$(key, arg as string, options);
      case 'delete':
        return client.delete$(key, options).pipe(map(() => ({ value: undefined, version: 0 })));
      default:
        return client.call$(key, op, arg, options).pipe(catchError(rejection));
    }
  },
  readResult: (result) => ('rejected' in (result as object) ? result : ((result as Versioned<string>).value ?? null)),
  settledBy: 'read',
  probe: (id) => ({ op: 'append', key: keys[0] as string, arg: `<${id}>` }),
});

const rejection = (error: unknown) =>
  error instanceof RefusedError && error.code === 'REJECTED' ? of({ rejected: error.message }) : throwError(() => error);

/** The model: a string for each key, or null for an empty register. */
export const textRegisters: Model<string | null> = {
  initial: null,
  step: (text, { op, arg }) => {
    const set = (state: string | null) => ({ state, result: state });
    switch (op) {
      case 'append':
        return set(append(text, arg as string));
      case 'claim':
        return text === null ? set(arg as string) : { state: text, result: { rejected: text } };
      case 'setOnce':
        return set(text ?? (arg as string));
      case 'delete':
        return set(null);
      default:
        return set(text);
    }
  },
  readOnly: ({ op }) => op === 'read',
  partition: ({ key = '' }) => key,
};
