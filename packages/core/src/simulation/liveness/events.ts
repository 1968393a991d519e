import { type FaultInjector, linksBetween } from './fault-injector.js';
import type { EventName } from './liveness-types.js';

/** The event that follows a lasting condition. */
interface LivenessEvent {
  /** Returns the nodes on which the event may occur. */
  targets(faults: FaultInjector, leader: string): readonly string[];
  begin(faults: FaultInjector, target: string, leader: string): void;
}

const RESTART_DOWNTIME_MS = 300;

const theLeader = (_faults: FaultInjector, leader: string): readonly string[] => [leader];

const followers = ({ world, connectivity }: FaultInjector, leader: string): readonly string[] =>
  world.members.filter((node) => node !== leader && !connectivity.faulty.has(node));

/** Builds an event that removes one of `among` for good, if a quorum remains. */
const losing = (among: LivenessEvent['targets'], remove: (faults: FaultInjector, target: string) => void): LivenessEvent => ({
  targets: (faults, leader) => among(faults, leader).filter((node) => faults.connectivity.possibleLeaders(node).length > 0),
  begin: (faults, target) => {
    faults.connectivity.faulty.add(target);
    remove(faults, target);
  },
});

const restarting = (targets: LivenessEvent['targets']): LivenessEvent => ({
  targets,
  begin: (faults, target) => {
    faults.crash(target);
    faults.world.scheduler.schedule(() => faults.restart(target), RESTART_DOWNTIME_MS);
  },
});

export const EVENTS: Readonly<Record<EventName, LivenessEvent>> = {
  'crash leader': losing(theLeader, (faults, target) => faults.crash(target)),
  'stop leader': losing(theLeader, (faults, target) => faults.stop(target)),
  'isolate leader': losing(theLeader, (faults, target) => faults.cut(linksBetween(target, faults.nodes))),
  'restart leader': restarting(theLeader),
  'crash follower': losing(followers, (faults, target) => faults.crash(target)),
  'restart follower': restarting(followers),
  transfer: {
    targets: ({ connectivity }, leader) => connectivity.possibleLeaders().filter((node) => node !== leader),
    // A refused transfer is an event too, after which the callers must be served.
    begin: ({ world }, to, leader) =>
      void world
        .host(leader)
        .node?.transferLeadership({ to })
        .catch(() => {}),
  },
};
