import { ConfigurationError } from '../../errors.js';
import { Adopter, droppedKeyProblem } from './adopter.js';
import { Entries } from './entries.js';
import { locate } from './find-path.js';
import { hiddenFieldsOf } from './hidden-fields.js';
import { plainCopy } from './plain-copy.js';
import { isNotPlain } from './plain-data.js';
import { pathTo } from './property-paths.js';
import { lossWarnings, lostMethodsOf } from './warnings.js';

const REMEDY = 'Keep data in the value, and functions in the program';

/**
 * Validates an initial value. Returns a warning for the operator if it contains a class instance whose methods commands will
 * not see; otherwise ''. `label` names the value as in the user's source, such as `replicated({ … }): initial`. Throws `ConfigurationError`
 * (`BAD_STATE_MACHINE`) if the value is refused.
 */
export const checkInitialValue = (label: string, initial: unknown): string => {
  refuseLostData(label, initial instanceof Entries ? new Map(initial) : initial);
  if (initial instanceof Entries) return unstorableWarning(label, new Map(initial));
  const { lost, instance } = plainCopy(initial);
  if (lost !== undefined)
    throw new ConfigurationError('BAD_STATE_MACHINE', `${label}${lost.found}, which would be lost before any command runs. ${REMEDY}`);
  return (instance && instanceWarning(`${label}${pathTo(initial, instance) ?? ''}`, instance)) || unstorableWarning(label, initial);
};

/** Refuses the hidden fields of an instance, and the properties that a copy drops. */
const refuseLostData = (label: string, initial: unknown): void => {
  const refuse = (part: object, problem: string): never => {
    throw new ConfigurationError('BAD_STATE_MACHINE', `${label}${locate(initial, part)}${problem}`);
  };
  const onInstance = (instance: object): void => {
    const hiddenFields = 'toJSON' in instance ? undefined : hiddenFieldsOf(instance);
    if (hiddenFields !== undefined) refuse(instance, ` is ${hiddenFields}`);
  };
  new Adopter({ onInstance, onDroppedKeys: (owner, keys) => refuse(owner, droppedKeyProblem(keys)) }).adopt(initial);
};

const instanceWarning = (label: string, instance: object): string => {
  const { name } = instance.constructor;
  if ('toJSON' in instance) return `${label} is an instance of ${name}; commands see the result of its toJSON instead`;
  const lostMethods = lostMethodsOf(instance);
  if (lostMethods === '') return '';
  return `${label} is an instance of ${name}; commands see only its data, without ${lostMethods}. Turn its methods into functions that take the data`;
};

/**
 * Returns a warning if the initial value has a part that commands may not store, such as a getter, or a class whose methods it loses; otherwise
 * ''. Earlier releases accepted such parts in `initial`, so they are not refused.
 */
const unstorableWarning = (label: string, initial: unknown): string => {
  try {
    let warning = '';
    const pathOf = (part: unknown): string => locate(initial, part);
    new Adopter({ locate: pathOf, ...lossWarnings(label, (_kind, message) => (warning ||= message), pathOf) }).adopt(initial);
    return warning;
  } catch (error) {
    if (!isNotPlain(error)) throw error;
    return `${label}${error.found}, so commands see only a fixed copy of its data. ${REMEDY}`;
  }
};
