import type { ContainerModule } from 'inversify';
import type { Delay } from '../delay-distributions.js';
import type { NodeParts } from '../host.js';
import type { SeededRandom } from '../seeded-random.js';
import type { World } from '../world.js';

/** The component that a fault affects. */
export type FaultKind = 'network' | 'disk' | 'process' | 'client';

/**
 * A temporary fault that the fault injector (`Nemesis`) starts and ends. Faults may overlap, so each must start and end correctly
 * regardless of the others.
 */
export interface Fault {
  readonly name: string;
  readonly kind: FaultKind;
  /** Returns the extra container modules that a node must be built with, at every start, for this fault to work. */
  readonly parts?: (nodeParts: NodeParts) => readonly ContainerModule[];
  /** Starts the fault and returns a function that ends it, or undefined if the fault cannot occur at this moment. */
  begin(world: World, random: SeededRandom): (() => void) | undefined;
}

/** Calls `act` repeatedly, each time after `pause`, until the returned function is called. */
export const repeatedly = (world: World, random: SeededRandom, pause: Delay, act: () => void): (() => void) => {
  let isRunning = true;
  const next = (): void => {
    world.scheduler.schedule(() => {
      if (!isRunning) return;
      act();
      next();
    }, pause(random));
  };
  next();
  return () => {
    isRunning = false;
  };
};

export const combineCleanups =
  (cleanups: readonly (() => void)[]): (() => void) =>
  () => {
    for (const end of cleanups) end();
  };
