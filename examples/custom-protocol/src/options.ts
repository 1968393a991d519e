import { SettingsCheck } from 'synod/core/consensus';

export interface AtomicRegisterOptions {
  /** Time before an unanswered message is resent, in ms. */
  readonly retry: number;
  /** Max number of pending calls on a node. */
  readonly callers: number;
}

const DEFAULTS: AtomicRegisterOptions = { retry: 200, callers: 1024 };

const check = new SettingsCheck('atomicRegister', ['retry']);

/** Throws `ConfigurationError` (`BAD_OPTION`), naming the option. */
export const withDefaults = (options: Partial<AtomicRegisterOptions>): AtomicRegisterOptions => check.withDefaults(options, DEFAULTS);
