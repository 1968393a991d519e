import type { MultiPaxosSettings, Topology } from '@synod/core';
import { between } from '@synod/core/internal/simulation';
import { type Coverage, eventCoverage, type ListClient, listWorkload, type Subject, type World } from '@synod/core/simulation';
import { small } from './common.js';
import { fastListOn } from './fast-lists.js';
import { listOn } from './lists.js';

/** The delay between two nodes is the sum of their distances from a hub. */
const DISTANCES_MS = [0, 1, 3, 10, 25];
const BUSY_MS = between(4000, 5000);
/** A proposer considers its session idle after this time without a reply. */
const IDLE_AFTER_MS = 5000;
const PAUSE_MS = between(6500, 7500);
/** The clients whose operations end within this time start a pause. */
const PAUSE_WINDOW_MS = 2500;
const CLIENT_STEP_MS = 50;
const CLIENT_NODES = ['outside-1', 'outside-2', 'outside-3'];

/** The session table starts less than half full, and short-lived clients fill it within one pause. */
const settingsOf = (placed: Topology): MultiPaxosSettings => ({
  ...small(placed),
  sessions: { sessions: 2 * (placed.nodes.length + CLIENT_NODES.length) + 1, outstanding: 8 },
});

/** Gives the links between members unequal delays. Calls `onSlowFrame` for each frame whose link has over twice the shortest delay. */
const spreadNodes = (world: World, onSlowFrame: () => void): (() => void)[] => {
  const random = world.random.split('regions');
  const sites = world.members.map((id) => ({ id, distance: random.pick(DISTANCES_MS) }));
  const links = sites.flatMap((from) => sites.filter((to) => to !== from).map((to) => ({ from, to, ms: from.distance + to.distance })));
  const shortestMs = Math.min(...links.map(({ ms }) => ms));
  return links.map(({ from, to, ms }) =>
    world.network.degradeLinks([[from.id, to.id]], (base) => ({
      ...base,
      delay: (draw) => {
        if (ms > 2 * shortestMs) onSlowFrame();
        return ms + base.delay(draw);
      },
    })),
  );
};

/** Alternates load and pauses. In every second pause, client nodes restart repeatedly, and their sessions evict those of the members. */
const pauseClients = (world: World): (() => void) => {
  const random = world.random.split('pauses');
  let isEnded = false;
  let restorePace: (() => void) | undefined;
  const after = (ms: number, act: () => void): void => void world.scheduler.schedule(() => isEnded || act(), ms);
  const lastWrites = new Map<string, string | undefined>();
  const writeOrRestart = (): void => {
    const id = random.pick(CLIENT_NODES);
    if (!world.host(id).running) return;
    const [clients] = world.clients;
    const write = lastWrites.get(id);
    if (write === undefined) return void lastWrites.set(id, clients?.invokeOnce(id, undefined, { deadline: 1000, retries: 0 }));
    if (clients?.operations.findLast((operation) => operation.id === write)?.outcome === 'pending') return;
    lastWrites.delete(id);
    world.crash(id, 'kill');
    world.restart(id);
  };
  const pause = (evicts: boolean): void => {
    const ms = PAUSE_MS(random);
    restorePace = world.clients[0]?.shortenTimeouts(Number.POSITIVE_INFINITY, () => ms);
    after(PAUSE_WINDOW_MS, () => restorePace?.());
    for (let at = 0; evicts && at < ms; at += CLIENT_STEP_MS) after(at, writeOrRestart);
    after(ms + BUSY_MS(random), () => pause(!evicts));
  };
  after(BUSY_MS(random), () => pause(false));
  return () => {
    isEnded = true;
    restorePace?.();
  };
};

/** Coverage of a proposer's first request after an idle period. Sequence number 0 opens a session. */
const firstAfterIdle = (name: string, now: () => number, matches: (seq: unknown) => boolean): Coverage => ({
  name,
  overhears: ['proposer'],
  watch: (seen) => {
    const repliedAt = new Map<string, number>();
    return {
      traces: ['request'],
      messageKinds: ['reply'],
      booted: (node) => void repliedAt.delete(node),
      received: ({ to }) => void repliedAt.set(to.node, now()),
      traced: (node, event) => {
        if (now() - (repliedAt.get(node) ?? now()) >= IDLE_AFTER_MS && 'seq' in event && matches(event.seq)) seen();
        repliedAt.delete(node);
      },
    };
  },
});

/** Adds unequal delays, idle periods and evictions. A history needs 30 s to reach them all. */
const acrossRegions = (subject: Subject<ListClient>, ...coverage: readonly Coverage[]): Subject<ListClient> => {
  let current: World | undefined;
  let onSlowFrame = (): void => {};
  const now = (): number => current?.now() ?? 0;
  const slowFrames: Coverage = {
    name: 'frame to a distant region',
    watch: (seen) => {
      onSlowFrame = seen;
      return {};
    },
  };
  return {
    ...subject,
    clientNodes: CLIENT_NODES,
    coverage: [
      ...(subject.coverage ?? []),
      ...coverage,
      slowFrames,
      firstAfterIdle('idle session resumed', now, (seq) => seq !== 0),
      firstAfterIdle('idle session reopened', now, (seq) => seq === 0),
    ],
    operate: (world) => {
      current = world;
      const ends = [...spreadNodes(world, onSlowFrame), pauseClients(world)];
      return () => {
        for (const end of ends) end();
      };
    },
  };
};

export const regionalListOn = (placed: Topology): Subject<ListClient> => acrossRegions(listOn(placed, settingsOf(placed)));

export const regionalFastListOn = (placed: Topology): Subject<ListClient> => acrossRegions(fastListOn(placed, settingsOf(placed)));

export const regionalQuorumReadListOn = (placed: Topology): Subject<ListClient> =>
  acrossRegions(
    { ...listOn(placed, { ...settingsOf(placed), reads: 'quorum' }), workload: listWorkload(500) },
    eventCoverage('read by quorum', 'read by quorum'),
  );
