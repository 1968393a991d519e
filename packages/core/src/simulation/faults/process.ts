import { TRUE_RATE_PER_MILLE } from '../machine-clock.js';
import type { SeededRandom } from '../seeded-random.js';
import { interruptible } from '../simulated-node-modules.js';
import type { World } from '../world.js';
import type { Fault } from './fault.js';

/** Builds a fault that hits a random node that is up. */
const nodeFault = (name: string, begin: (id: string, world: World, random: SeededRandom) => () => void): Fault => ({
  name,
  kind: 'process',
  begin: (world, random) => (world.up.length === 0 ? undefined : begin(random.pick(world.up), world, random)),
});

/** A node crashes, by a power cut or a kill, and restarts. */
export const crashes: Fault = nodeFault('crash', (id, world, random) => {
  world.crash(id, random.pick(['power cut', 'power cut', 'kill']));
  return () => world.restart(id);
});

/**
 * A node crashes partway through handling its queued messages, such as between sending two frames, or after a sync completed but before the
 * node was notified.
 */
export const interruptions: Fault = {
  ...nodeFault('interruption', (id, world, random) => {
    const host = world.host(id);
    const cancel = host.crashAfter(random.between(1, random.pick([5, 50, 500])), random.pick(['power cut', 'kill']));
    const died = host.ended$.subscribe(() => {
      died.unsubscribe();
      world.restartSoon(id);
    });
    return () => {
      cancel();
      died.unsubscribe();
      world.restart(id);
    };
  }),
  parts: (nodeParts) => [interruptible(nodeParts)],
};

/** All nodes crash at the same instant. */
export const blackouts: Fault = {
  name: 'blackout',
  kind: 'process',
  begin: (world) => {
    const { up } = world;
    for (const id of up) world.crash(id);
    return () => {
      for (const id of up) world.restart(id);
    };
  },
};

/** A node is paused, as by a long garbage collection, and resumes without noticing. */
export const pauses: Fault = nodeFault('pause', (id, world, random) => {
  world.pause(id, random.between(10, 2000));
  return () => {};
});

/** Clock skew: a machine's clock jumps forward or backward by up to a minute. */
export const clockJumps: Fault = {
  name: 'clock jump',
  kind: 'process',
  begin: (world, random) => {
    const host = world.host(random.pick(world.options.nodes));
    host.clockOffset += random.between(-60_000, 60_000);
    return () => {};
  },
};

/**
 * A machine's clock and timers run fast or slow, either slightly or by a large factor. If the world sets `maxDrift`, the drift stays
 * within that bound and often equals it.
 */
export const clockDrifts: Fault = {
  name: 'clock drift',
  kind: 'process',
  begin: (world, random) => {
    const { maxDrift } = world.options;
    if (maxDrift !== undefined)
      return world
        .host(random.pick(world.options.nodes))
        .drift(TRUE_RATE_PER_MILLE + random.pick([-maxDrift, random.between(-maxDrift, maxDrift), maxDrift]));
    const rate = random.chance(200) ? random.pick([200, 500, 2000, 5000]) : random.between(950, 1050);
    return world.host(random.pick(world.options.nodes)).drift(rate);
  },
};

/** All process and clock faults. */
export const processFaults: readonly Fault[] = [crashes, interruptions, blackouts, pauses, clockJumps, clockDrifts];
