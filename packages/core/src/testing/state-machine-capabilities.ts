import { CAPABILITIES } from '../replication/capabilities.js';
import type { StateMachine } from '../replication/state-machine.js';
import { check } from './check.js';

const capabilitiesOf = (machine: StateMachine): readonly string[] => [
  ...CAPABILITIES.filter((name) => machine[name] !== undefined),
  ...(['sync', 'isBusy'] as const).filter((name) => machine.onDisk?.[name] !== undefined).map((name) => `onDisk.${name}`),
];

/** Throws if `other` lacks an optional member of `original`. */
export const checkCapabilities = (original: StateMachine, other: StateMachine, where: string): void => {
  const kept = capabilitiesOf(other);
  const lost = capabilitiesOf(original).filter((name) => !kept.includes(name));
  check(lost.length === 0, () => `a machine must have the same optional members ${where}: it lacks ${lost.join(', ')}`);
};
