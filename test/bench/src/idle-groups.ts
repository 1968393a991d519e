import { setTimeout as sleep } from 'node:timers/promises';
import { freePorts } from '../../../packages/redis-store/dist/cluster/reserve-ports.js';
import { WorkerProcess } from './worker-process.js';

/** The seconds until used groups have fully quiesced: their last epochs start after half a minute. */
const SETTLES = 45;
/** The seconds of load for the warm-up, and for the measurement. */
const LOADED = 10;
/** Groups have quiesced below this many heartbeats per second and group. An active group sends 20. */
const AT_REST = 0.1;

/** The number of callers at one node. They use all groups in turn. */
const CALLERS = 512;

/**
 * Measures the cost of idle groups, and then the cost of a command, on three node processes over TCP and without disks.
 */
export const measureIdleGroups = async (groups: number, seconds: number): Promise<string> => {
  const nodes = await startNodes(groups);
  const executed = performance.now();
  const since = (): number => (performance.now() - executed) / 1000;
  const rested = await restedAfter(nodes, groups, since);
  await sleep(Math.max(0, 1000 * (SETTLES - since())));
  const cpu = (): Promise<number> => cpuOf(nodes);
  const [from, used] = [performance.now(), await cpu()];
  await sleep(1000 * seconds);
  const share = ((await cpu()) - used) / 10 / (performance.now() - from);
  const costs = await Promise.all(nodes.map((node) => node.idleCost()));
  const bytes = costs.reduce((sum, cost) => sum + cost.bytes, 0) / groups / nodes.length;
  const command = await costOf(nodes, LOADED);
  await Promise.all(nodes.map((node) => node.stop()));
  const rest = rested === undefined ? `was not at rest ${SETTLES} s later` : `was at rest ${rested.toFixed(1)} s later`;
  return `${groups} groups on three nodes: each had executed a command after ${costs[0]?.seconds.toFixed(1)} s, and ${rest}; idle they take ${share.toFixed(1)} % of a core, and ${Math.round(bytes / 1000)} kB for each group and node; led by ${costs.map(({ leads }) => leads).join(', ')}; with ${CALLERS} callers a command takes ${command.toFixed(0)} µs of CPU time`;
};

/** Returns the CPU time of a command on all three nodes together, in µs, when callers use the groups in turn. */
export const commandCost = async (groups: number, seconds: number): Promise<number> => {
  const nodes = await startNodes(groups);
  return costOf(nodes, seconds).finally(() => Promise.all(nodes.map((node) => node.stop())));
};

const startNodes = async (groups: number): Promise<readonly WorkerProcess[]> => {
  const ports = await freePorts(3);
  return Promise.all(ports.map((_, index) => WorkerProcess.start({ role: 'idle node', options: { index, ports, groups } })));
};

const costOf = async (nodes: readonly WorkerProcess[], seconds: number): Promise<number> => {
  const load = { clients: CALLERS, seconds, bytes: 0, reads: 0 };
  await nodes[0]?.run(load);
  const before = await cpuOf(nodes);
  const measured = await nodes[0]?.run(load);
  return ((await cpuOf(nodes)) - before) / (measured?.operations ?? 0);
};

const cpuOf = (nodes: readonly WorkerProcess[]): Promise<number> => sumOf(nodes, async (node) => (await node.usage()).cpuMicroseconds);

/** Returns the seconds until the groups quiesced, or undefined on timeout. */
const restedAfter = async (nodes: readonly WorkerProcess[], groups: number, since: () => number): Promise<number | undefined> => {
  const heartbeats = (): Promise<number> => sumOf(nodes, (node) => node.heartbeats());
  for (let before = await heartbeats(); since() < SETTLES;) {
    const from = since();
    await sleep(1000);
    const now = await heartbeats();
    if ((now - before) / (since() - from) < AT_REST * groups) return from;
    before = now;
  }
  return undefined;
};

const sumOf = async (nodes: readonly WorkerProcess[], of: (node: WorkerProcess) => Promise<number>): Promise<number> =>
  (await Promise.all(nodes.map(of))).reduce((sum, each) => sum + each, 0);
