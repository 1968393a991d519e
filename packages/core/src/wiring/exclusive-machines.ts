import { ConfigurationError } from '../errors.js';
import { sharedByCopies } from '../package-copies.js';

/** The purpose for which each state machine instance has been claimed. */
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

/** Releases the claim on an instance that has executed no command, so that it can be claimed again. */
export const unclaimMachine = (machine: object): void => void PURPOSES.delete(machine);
