import { Substitute } from './owned-object.js';
import { mutatorsOf } from './read-only-methods.js';
import { activeTransaction, lateWriteError } from './transaction.js';
import { keptPartError } from './write-recorder.js';

/** The `Substitute` for a date. Its setters throw once its command or read has ended, because the change would be lost. */
export class SubstituteDate extends Date {
  static {
    const { prototype } = SubstituteDate;
    // Libraries copy a date with its `constructor`, and compare the constructors of two dates.
    Reflect.deleteProperty(prototype, 'constructor');
    for (const name of mutatorsOf(Date.prototype)) {
      const setter = Reflect.get(Date.prototype, name) as (...args: unknown[]) => unknown;
      const value = function (this: Date, ...args: unknown[]): unknown {
        if (Substitute.rawOf(this) === undefined) throw activeTransaction() === undefined ? lateWriteError() : keptPartError();
        return setter.apply(this, args);
      };
      Object.defineProperty(prototype, name, { value, writable: true, configurable: true });
    }
  }
}
