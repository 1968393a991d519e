import { between, type Delay } from '../delay-distributions.js';
import type { SeededRandom } from '../seeded-random.js';
import { combineCleanups, type Fault } from './fault.js';

/**
 * Builds a fault that changes the timing of all clients. `draw` returns their timeout in ms and, optionally, their delay between
 * operations.
 */
const timingFault = (name: string, draw: (random: SeededRandom) => readonly [deadline: number, pace?: Delay]): Fault => ({
  name,
  kind: 'client',
  begin: (world, random) => {
    if (world.clients.length === 0) return undefined;
    const [deadline, pace] = draw(random);
    return combineCleanups(world.clients.map((clients) => clients.shortenTimeouts(deadline, pace)));
  },
});

/** Clients time out early. */
export const shortDeadlines: Fault = timingFault('short deadline', (random) => [random.between(1, 200)]);

/** Fault: all clients flood the cluster, with almost no pause between requests and timeouts of a few ms. */
export const retryStorms: Fault = timingFault('retry storm', (random) => [random.between(1, 30), between(0.1, random.between(1, 5))]);

/** Clients send almost no requests, so that a group can go idle and stop its heartbeats, and other faults hit it in that state. */
export const lulls: Fault = timingFault('lull', () => [Number.POSITIVE_INFINITY, between(2000, 4000)]);

/** A client-only node outside the cluster crashes and restarts. */
export const clientRestarts: Fault = {
  name: 'client restart',
  kind: 'client',
  begin: (world, random) => {
    const outside = world.up.filter((id) => !world.members.includes(id));
    if (outside.length === 0) return undefined;
    const id = random.pick(outside);
    world.crash(id, random.pick(['power cut', 'kill']));
    return () => world.restart(id);
  },
};

/** All client faults. */
export const clientFaults: readonly Fault[] = [shortDeadlines, retryStorms, lulls, clientRestarts];
