import { majority, type Topology } from '@synod/core';
import { eventCoverage, type ListClient, listWorkload, type Subject, type World } from '@synod/core/simulation';
import type { Changeable } from '../changing-members.js';
import { deposeLeaders } from '../deposed-leaders.js';
import { small } from './common.js';
import { changingListOn, listOn, type Parts } from './lists.js';

/** The maximum clock drift, per mille. It exceeds that of real clocks, to expose leases that last too long. */
const MAX_DRIFT_PER_MILLE = 250;
/** Heartbeats are so frequent that restarted nodes campaign while a lease is still active. */
const LEASES = { reads: 'lease', clockDrift: MAX_DRIFT_PER_MILLE / 1000, heartbeat: 20 } as const;

/** Gives each machine a permanent clock drift, which faults override temporarily. */
const driftingClocks = (world: World): (() => void) => {
  const random = world.random.split('clocks');
  const ends = [...world.hosts.values()].map((host) =>
    host.drift(1000 + random.pick([-MAX_DRIFT_PER_MILLE, random.between(-MAX_DRIFT_PER_MILLE, MAX_DRIFT_PER_MILLE), MAX_DRIFT_PER_MILLE])),
  );
  return () => {
    for (const end of ends) end();
  };
};

/** Partitions leaders, and counts the reads that are served in the way that `event` traces. */
const read = <Client>(subject: Subject<Client>, event: string, ...begins: readonly ((world: World) => () => void)[]): Subject<Client> => ({
  ...subject,
  coverage: [...(subject.coverage ?? []), eventCoverage(event, event)],
  operate: (world, of) => {
    const ends = [...[...begins, deposeLeaders].map((begin) => begin(world)), subject.operate?.(world, of)];
    return () => {
      for (const end of ends) end?.();
    };
  },
});

const leased = <Client>(subject: Subject<Client>): Subject<Client> => ({
  ...read(subject, 'read by lease', driftingClocks),
  maxDrift: MAX_DRIFT_PER_MILLE,
});

/** A read-heavy list with leader leases. */
export const leasedListOn = (placed: Topology, parts?: Parts): Subject<ListClient> =>
  leased({ ...listOn(placed, { ...small(placed), ...LEASES }, majority, parts), workload: listWorkload(700) });

/** The list with leader leases and membership changes. */
export const changingLeasedListOn = (placed: Topology, parts?: Parts): Subject<ListClient & Changeable> =>
  leased(changingListOn(placed, majority, LEASES, parts));

/** A read-heavy list with quorum reads. */
export const quorumReadListOn = (placed: Topology): Subject<ListClient> =>
  read({ ...listOn(placed, { ...small(placed), reads: 'quorum' }), workload: listWorkload(700) }, 'read by quorum');

/** The list with quorum reads and membership changes. */
export const changingQuorumReadListOn = (placed: Topology): Subject<ListClient & Changeable> =>
  read(changingListOn(placed, majority, { reads: 'quorum' }), 'read by quorum');
