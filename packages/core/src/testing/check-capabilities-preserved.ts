import { CAPABILITIES } from '../replication/machine-forwarding.js';
import type { StateMachine } from '../replication/state-machine.js';
import { check } from './assertions.js';

const capabilitiesOf = (machine: StateMachine): readonly string[] => [
  ...CAPABILITIES.filter((name) => machine[name] !== undefined),
  ...(['sync', 'isBusy'] as const).filter((name) => machine.onDisk?.[name] !== undefined).map((name) => `onDisk.${name}`),
];

/**
 * Throws if the state machine `other` lacks an optional method or property that `original` has. `where` describes the comparison in the
 * error message.
 */
export const checkCapabilities = (original: StateMachine, other: StateMachine, where: string): void => {
  const present = capabilitiesOf(other);
  const lost = capabilitiesOf(original).filter((name) => !present.includes(name));
  check(lost.length === 0, () => `a machine must have the same optional members ${where}: it lacks ${lost.join(', ')}`);
};
