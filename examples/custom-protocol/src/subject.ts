import type { ContainerModule } from 'inversify';
import { colocated, group } from 'synod';
import { register, type Subject, type Workload } from 'synod/core/simulation';
import type { Phrasebook } from 'synod/core/tracing';
import { logStorage } from 'synod/storage-file/log';
import type { AtomicRegisterClient } from './client.ts';
import { atomicRegisterCoverage, tagOrder } from './invariants.ts';
import { atomicRegister } from './protocol.ts';

/** Clients read as often as they write. Every written value is unique, so it identifies its writer. */
const workload: Workload<AtomicRegisterClient<string>> = {
  next: (random, id) => (random.chance(500) ? { op: 'read' } : { op: 'write', arg: id }),
  ask: (client, { op, arg }, deadline) => (op === 'read' ? client.read$({ deadline }) : client.write$(String(arg), { deadline })),
  readResult: (result) => result ?? null,
  probe: (id) => ({ op: 'write', arg: id }),
};

/** The wording of the messages in a transcript. */
const phrasebook: Phrasebook = {
  messages: { query: 'query the value', held: 'value with tag {tag}', store: 'store {tag}', stored: 'stored, or superseded' },
  routine: { messages: ['enrol', 'enrolled'] },
};

/** The register under test. `parts` may modify it, for example to plant a bug. */
export const atomicRegisterOn = (
  nodes: readonly string[],
  ...parts: readonly ContainerModule[]
): Subject<AtomicRegisterClient<string>> => ({
  topology: colocated(nodes),
  group: () => group('config', atomicRegister<string>({ retry: 50 }), ...parts),
  storage: ({ disk }) => logStorage({ disk, segmentBytes: 4096 }),
  workload,
  model: register<string | null>(null),
  phrasebook,
  invariants: [tagOrder],
  coverage: atomicRegisterCoverage,
  clientNodes: ['outside'],
});
