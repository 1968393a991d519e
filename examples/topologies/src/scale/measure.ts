import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { freeAddresses } from '../free-addresses.ts';
import { NodeProcess } from '../node-process.ts';
import type { Load, NodeSettings, Usage } from './node.ts';
import type { Kind } from './requests.ts';

const CALLERS = 1000;

/** Runs each node in its own process for the given seconds, and reports the cost of a request on the busiest node of each kind. */
export const measure = async (directory: string, nodes: readonly (readonly string[])[], seconds: number): Promise<void> => {
  const roles = Object.fromEntries(nodes.map((each, i) => [`n${i + 1}`, each]));
  const peers = await freeAddresses(Object.keys(roles));
  const serving = nodes.filter((each) => each.includes('proposer')).length;
  const starting = Object.entries(roles).map(async ([self, ownRoles]) => {
    const settings: NodeSettings = { self, roles, peers, directory: join(directory, `${nodes.length}`, self) };
    const child = await NodeProcess.start<Usage>(new URL('node.ts', import.meta.url), settings);
    return { child, kind: ownRoles.join('+'), callers: ownRoles.includes('proposer') ? Math.ceil(CALLERS / serving) : 0 };
  });
  const processes = await Promise.all(starting);

  const load = (...kinds: readonly Kind[]): Promise<readonly Usage[]> =>
    Promise.all(processes.map(({ child, callers }) => child.request({ callers, kinds } satisfies Load)));
  await load('write', 'read');
  // Warm up: until V8 has optimized the hot code, everything takes twice as long.
  await sleep(seconds * 800);
  for (const kind of ['write', 'read'] as const) {
    const before = await load(kind);
    let used = before;
    const answered = (): number => used.reduce((sum, { requests }) => sum + requests, 0);
    do {
      await sleep(seconds * 100);
      const now = await load(kind);
      used = now.map((each, i) => ({ ...each, cpu: each.cpu - before[i]!.cpu, requests: each.requests - before[i]!.requests }));
      // On a machine that is busy with other things this takes longer.
    } while (answered() < CALLERS);
    const busiest = new Map<string, number>();
    for (const [i, { kind }] of processes.entries()) busiest.set(kind, Math.max(busiest.get(kind) ?? 0, used[i]!.cpu / answered()));
    const costs = [...busiest].map(([kind, cost]) => `${kind} ${cost.toFixed(1)} µs`).join(', ');
    const bound = Number((1e6 / Math.max(...busiest.values())).toPrecision(2));
    console.log(`   a ${kind}: ${costs}; bound: ${bound.toLocaleString('en')} a second`);
  }
  await Promise.all(processes.map(({ child }) => child.kill()));
};
