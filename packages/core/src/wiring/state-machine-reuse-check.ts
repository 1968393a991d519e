import { sharedByCopies } from '../duplicate-package-support.js';
import { ConfigurationError } from '../errors.js';

/** Maps each state machine instance that is in use to a description of that use, so that sharing an instance is detected and reported. */
const PURPOSES = sharedByCopies<string>('machine-purposes');

export const sharedMachineError = (problem: string): ConfigurationError =>
  new ConfigurationError(
    'BAD_STATE_MACHINE',
    `${problem}. Every replica, version and copy of a state needs its own instance, or acknowledged commands are lost. Use stateMachine(() => new MyMachine(services)), or stateMachine(MyMachine) with a class that is not a singleton (Inversify: inTransientScope; NestJS: inject its services into the factory)`,
  );

/** Claims a state machine instance for exclusive use. Throws `ConfigurationError` (`BAD_STATE_MACHINE`) if it is already claimed. */
export const claimMachine = (machine: object, purpose: string): void => {
  const earlier = PURPOSES.get(machine);
  if (earlier !== undefined) throw sharedMachineError(`one state machine instance would serve as ${earlier} and as ${purpose}`);
  PURPOSES.set(machine, purpose);
};

/** Undoes `claimMachine` for a state machine instance that has executed no command, so that it can be used elsewhere. */
export const unclaimMachine = (machine: object): void => PURPOSES.set(machine, undefined);
