import { sharedByCopies } from '../copies.js';
import { ConfigurationError } from '../errors.js';

/** For each machine instance that holds a state: what it is used for. */
const PURPOSES = sharedByCopies<string>('machine-purposes');

export const sharedMachineError = (problem: string): ConfigurationError =>
  new ConfigurationError(
    'BAD_STATE_MACHINE',
    `${problem}. Every replica, version and copy of a state needs its own instance, or acknowledged commands are lost. Use stateMachine(() => new MyMachine(services)), or stateMachine(MyMachine) with a class that is not a singleton (Inversify: inTransientScope; NestJS: inject its services into the factory)`,
  );

/** Throws `ConfigurationError` (`BAD_STATE_MACHINE`) if the instance already holds a state. */
export const claimMachine = (machine: object, purpose: string): void => {
  const earlier = PURPOSES.get(machine);
  if (earlier !== undefined) throw sharedMachineError(`one state machine instance would serve as ${earlier} and as ${purpose}`);
  PURPOSES.set(machine, purpose);
};

/** The instance has executed no command for its claim, and may be claimed again. */
export const unclaimMachine = (machine: object): void => void PURPOSES.delete(machine);
