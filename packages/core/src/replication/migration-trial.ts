import { ConfigurationError } from '../errors.js';
import { showsData } from '../text/shows-data.js';
import { differenceBetween, type HashedState, SHOW_DATA_HINT } from './divergence/divergence-report.js';
import { scanSnapshot } from './divergence/state-scan.js';
import type { StateMachine } from './state-machine.js';
import { managedStateOf } from './values/value-machine.js';

/** The operations on the newest version of a state machine that a trial of its migration needs. */
export interface MigrationTrial {
  /** Migrates a new copy of the current state, with the same time and random numbers at every call. */
  migrate(): StateMachine;
  /** Creates a machine without a migrated state. */
  create(): StateMachine;
  release(machine: StateMachine): void;
}

/**
 * Runs a migration twice. Throws `ConfigurationError` (`BAD_STATE_MACHINE`) if the results differ, and propagates the errors of the
 * migration and of serializing its result.
 */
export const checkDeterministic = (trial: MigrationTrial): void => {
  const first = using(trial, trial.migrate(), hashOf);
  using(trial, trial.migrate(), (machine) => {
    const second = hashOf(machine);
    if (first.digest === second.digest || !isHashReproducible(trial, machine, second)) return;
    const found = differenceBetween(first, second);
    const detail =
      found === undefined ? '' : showsData() ? `: value${found.path} was ${found.one}, and then ${found.other}` : `. ${SHOW_DATA_HINT}`;
    throw new ConfigurationError(
      'BAD_STATE_MACHINE',
      `"migrate" is not deterministic: two runs on the same state gave different results${detail}. Use the "time" and "random" of its last parameter instead of the clock, Math.random() or randomUUID()`,
    );
  });
};

const using = <Result>(trial: MigrationTrial, machine: StateMachine, use: (machine: StateMachine) => Result): Result => {
  try {
    return use(machine);
  } finally {
    trial.release(machine);
  }
};

/** Reads the whole state, even of a machine with `digest`, so that it throws if the state cannot be serialized. */
const hashOf = (machine: StateMachine): HashedState => {
  const scan = scanSnapshot(machine, managedStateOf(machine));
  let hash: string | undefined;
  while (hash === undefined) hash = scan.step();
  return { digest: machine.digest?.() ?? hash, value: scan.value };
};

/** Returns false if the machine writes different snapshots of equal states, so that different hashes prove nothing. */
const isHashReproducible = (trial: MigrationTrial, machine: StateMachine, { digest }: HashedState): boolean => {
  const managed = managedStateOf(machine);
  if (machine.digest !== undefined || managed?.isTracked) return true;
  // A codec that the user supplies may add a nonce.
  if (managed !== undefined) return hashOf(machine).digest === digest;
  const hashOfNew = (snapshot?: Iterable<Uint8Array>): string | undefined =>
    using(trial, trial.create(), (other) => {
      if (snapshot !== undefined) other.restore(snapshot);
      return hashOf(other).digest;
    });
  try {
    const [one, other] = [hashOfNew(), hashOfNew()];
    return one === other && hashOfNew(machine.snapshot()) === digest;
  } catch {
    // A machine need not be able to write a snapshot before it has a state.
    return false;
  }
};
