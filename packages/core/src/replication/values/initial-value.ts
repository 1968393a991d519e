import { ConfigurationError } from '../../errors.js';
import { Adopter } from './adopter.js';
import { deepCopy, isNotPlain } from './deep-copy.js';
import { Entries } from './entries.js';
import { locate } from './locate.js';
import { pathTo } from './property-paths.js';
import { lostMethodsOf } from './warnings.js';

/**
 * The API style of a program: `now` if it defines `reads` or `read`; `as released` if it defines the older `queries` or `query`, or
 * neither. It matters only for compatibility: how logs below format 8 are executed, and whether an `initial` that is not plain data is an
 * error or only a warning.
 */
export type ApiStyle = 'now' | 'as released';

const REMEDY = 'Keep data in the value, and functions in the program';

/**
 * Validates an initial value. Returns a warning for the operator if it contains non-data, or a class instance whose methods commands will
 * not see; otherwise ''. `place` names the value as in the user's source, such as `replicated({ … }): initial`. Throws `ConfigurationError`
 * (`BAD_STATE_MACHINE`) if the value is refused.
 */
export const checkInitialValue = (place: string, initial: unknown, apiStyle: ApiStyle): string => {
  if (initial instanceof Entries) return remarkOnRefused(place, new Map(initial));
  const { lost, instance } = deepCopy(initial);
  if (lost !== undefined) {
    const found = `${place}${lost.found}, which would be lost before any command runs. ${REMEDY}`;
    if (apiStyle === 'now') throw new ConfigurationError('BAD_STATE_MACHINE', found);
    return found;
  }
  return (instance && remarkOnInstance(`${place}${pathTo(initial, instance) ?? ''}`, instance)) || remarkOnRefused(place, initial);
};

const remarkOnInstance = (place: string, instance: object): string => {
  const { name } = instance.constructor;
  if ('toJSON' in instance) return `${place} is an instance of ${name}; commands see the result of its toJSON instead`;
  const without = lostMethodsOf(instance);
  if (without === '') return '';
  return `${place} is an instance of ${name}; commands see only its data, without ${without}. Turn its methods into functions that take the data`;
};

/**
 * Returns a warning about a part that a command could not store, such as a getter. Earlier releases accepted such parts in `initial`, so
 * they are not refused.
 */
const remarkOnRefused = (place: string, initial: unknown): string => {
  try {
    new Adopter({ locate: (part) => locate(initial, part) }).adopt(initial);
    return '';
  } catch (error) {
    if (!isNotPlain(error)) throw error;
    return `${place}${error.found}, so commands see only a fixed copy of its data. ${REMEDY}`;
  }
};
