import { ConfigurationError, MemoryStorage, memoryStorage, readData, restoreNode, StorageError } from '@synod/core';
import type { SalvageReport } from '@synod/core/consensus';
import { multiPaxosEvidence } from '@synod/core/internal/simulation';
import { type NodeParts, SeededRandom, SimulatedDisk, type Subject, VirtualScheduler } from '@synod/core/simulation';
import type { DataCopy } from '@synod/core/storage';
import { firstValueFrom, from, map } from 'rxjs';
import type { DiskCopy } from '../../../../packages/core/dist/simulation/simulated-disk.js';
import { FileStorage } from '../../../../packages/storage-file/dist/log/file-storage.js';
import { SMALL_LOG } from '../subjects/common.js';
import { CONDITIONS } from './conditions.js';
import type { Violation } from './task.js';

/** Copies of disks that were made at the same instant. */
export interface Copies {
  readonly disks: ReadonlyMap<string, DiskCopy>;
  /**
   * Subsets of these nodes, each with the specification's answer to whether their copies hold all chosen entries. See `Observer.holdAll`.
   */
  readonly sets: readonly { readonly nodes: readonly string[]; readonly holdAll: boolean | undefined }[];
  /** The number of commands executed at that time. */
  readonly executed: number;
}

/** Returns true if the state of this subject can be restored and inspected, which requires a recording list. */
export const isRestorable = ({ workload, model }: Subject<unknown>): boolean => model === undefined && workload.probe('').op === 'append';

/** The maximum number of subsets that are restored from one set of copies. */
const MAX_SETS = 16;

/** Returns subsets of these nodes, of all sizes. */
export const someOf = (nodes: readonly string[], random: SeededRandom): readonly (readonly string[])[] => {
  const all = Array.from({ length: 2 ** nodes.length - 1 }, (_, i) => nodes.filter((_, at) => ((i + 1) & (1 << at)) !== 0));
  return random.shuffle(all).slice(0, MAX_SETS);
};

export const copyFrom = (id: string, copy: DiskCopy): DataCopy => {
  const disk = new SimulatedDisk(id, new SeededRandom(0), undefined, CONDITIONS.disk);
  disk.restoreCurrent(copy);
  const whose = { cluster: 'synod', node: id };
  const storage = new FileStorage(disk.mount(new VirtualScheduler().child()), { label: id, ...SMALL_LOG });
  return { label: id, read: () => storage.open({ ...whose, newGeneration: '' }).pipe(map((recovered) => ({ ...recovered, ...whose }))) };
};

/**
 * The legitimate reasons for a restore to fail: the protocol or the roles do not support it, a machine was empty, or the program must be
 * repaired first.
 */
const isOutOfQuestion = ({ mayFail }: Subject<unknown>, error: unknown): boolean =>
  error instanceof ConfigurationError ||
  (error instanceof StorageError && error.code === 'NO_DATA') ||
  (error instanceof Error && mayFail?.(error) === true);

/**
 * Restored: a restore is reported as complete exactly if the copies come from enough nodes, and it never replaces a chosen entry. `ops`
 * lists all commands that the cluster has executed, in order.
 */
export const wrongWith = async (
  subject: Subject<unknown>,
  { disks, sets, executed }: Copies,
  ops: readonly string[],
): Promise<Violation | undefined> => {
  for (const { nodes, holdAll } of sets) {
    const what = `copies of the disks of ${nodes.join(', ')}`;
    const wrong = await wrongIn(subject, new Map(nodes.map((id) => [id, disks.get(id) as DiskCopy])), { holdAll, executed }, ops);
    if (wrong !== undefined) return { rule: 'Restored', what: `${what} ${wrong}` };
  }
  return undefined;
};

const wrongIn = async (
  subject: Subject<unknown>,
  disks: ReadonlyMap<string, DiskCopy>,
  { holdAll, executed }: { readonly holdAll: boolean | undefined; readonly executed: number },
  ops: readonly string[],
): Promise<string | undefined> => {
  try {
    const copies = [...disks].map(([id, copy]) => copyFrom(id, copy));
    const { isQuorum, next, unproven, commands } = await restore(subject, copies);
    if (isQuorum === !holdAll && holdAll !== undefined)
      return isQuorum ? 'are reported as complete, but are too few' : 'are complete, but are not reported as complete';
    const different = ops.slice(0, executed).findIndex((op, i) => op !== commands[i]);
    if (isQuorum && different >= 0)
      return `are reported as complete, but have ${commands[different] ?? 'nothing'} for command ${different}, which was ${ops[different]}`;
    if (unproven === 0) return undefined;
    const floor = await settledBelow(copies);
    if (unproven <= next - floor) return undefined;
    return `make a state up to slot ${next} with ${unproven} votes, and others may have been chosen: they know that there is something in each slot below ${floor}`;
  } catch (error) {
    return isOutOfQuestion(subject, error) ? undefined : `cannot be restored: ${error}`;
  }
};

/** Every slot below this one is chosen, whether or not the copies have votes for it. */
const settledBelow = async (copies: readonly DataCopy[]): Promise<number> => {
  const floors = copies.map(async (copy) => {
    const { roles } = await firstValueFrom(from(copy.read()));
    const acceptors = [...roles].filter(([role]) => role.endsWith(`/${multiPaxosEvidence.acceptor}`));
    return Math.max(0, ...acceptors.map(([, recovered]) => multiPaxosEvidence.began(recovered).settledBelow ?? 0));
  });
  return Math.max(...(await Promise.all(floors)));
};

interface RestoreResult extends Pick<SalvageReport, 'isQuorum' | 'next' | 'unproven'> {
  readonly commands: readonly string[];
}

/** Restores these copies, and returns the state and whether it was reported as complete. */
const restore = async (subject: Subject<unknown>, copies: readonly DataCopy[]): Promise<RestoreResult> => {
  let commands: string[] = [];
  const recorder: NodeParts['recorder'] = {
    applied: (_at, op) => void commands.push(op),
    restored: (ops) => {
      commands = [...ops];
    },
  };
  const group = subject.group({ recorder, incarnation: 2 } as NodeParts);
  const storage = new MemoryStorage();
  const [self] = subject.topology.nodes as [string];
  const { groups } = await restoreNode(
    { self, name: 'restored', cluster: subject.topology, confirm: () => true, confirmFounders: true },
    copies,
    memoryStorage(storage),
    group,
  );
  const told = commands;
  commands = [];
  const identity = { cluster: 'restored', node: self };
  const read = () => storage.open({ ...identity, newGeneration: '' }).pipe(map((recovered) => ({ ...recovered, ...identity })));
  await readData({ label: 'restored', read }, group);
  if (commands.join() !== told.join()) throw new Error(`${told.length} commands were restored, and ${commands.length} are in the new data`);
  return { isQuorum: false, next: 0, unproven: 0, ...groups.get(group.name), commands: told };
};
