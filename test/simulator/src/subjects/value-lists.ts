import { group, type LogPosition, type StateMachine, type SynodError, state, type Topology } from '@synod/core';
import { type Entry, EntryType, STATE_MACHINE } from '@synod/core/consensus';
import {
  type Append,
  type Coverage,
  type ListClient,
  listWorkload,
  type NodeParts,
  type Subject,
  type Workload,
} from '@synod/core/simulation';
import { ContainerModule } from 'inversify';
import { CONFIRMED_FORMAT } from '../../../../packages/core/dist/replication/log/entry.js';
import { incompressibleText } from '../incompressible-text.js';
import { readList, type WatchedQuery } from '../watches/watched-query.js';
import { small } from './common.js';
import { listInvariants, listOn } from './lists.js';
import { type LogKit, MULTI_PAXOS } from './log-kits.js';

/** One in this many commands throws on every node. */
const THROW_PERIOD = 10;
/** One in this many commands overflows the stack of one node. */
const OVERFLOW_PERIOD = 211;
/** One in this many commands writes more than fits an entry. */
const LARGE_PERIOD = 37;
const SMALL_ENTRIES = { commandBytes: 1024, batchBytes: 512 };
const BULK_BYTES = 2000;

interface Command extends Append {
  readonly fault?: 'throws' | 'overflows' | 'large';
}

const hashOf = (text: string, seed = 0): number =>
  [...text].reduce((hash, letter) => (Math.imul(hash, 31) + letter.charCodeAt(0)) >>> 0, seed);

/** Decides from an operation's id whether it throws, so no random number is drawn. The probes of the final check never do. */
const commandOf = (op: string): Command => {
  if (op.startsWith('probe')) return { op };
  const hash = hashOf(op) >>> 1;
  if (hash % THROW_PERIOD === 0) return { op, fault: 'throws' };
  return hash % OVERFLOW_PERIOD === 0 ? { op, fault: 'overflows' } : hash % LARGE_PERIOD === 0 ? { op, fault: 'large' } : { op };
};

const workload: Workload<ListClient> = {
  ...listWorkload(),
  ask: (client, { op, arg }, deadline) =>
    op === 'length' ? client.query$('count', { deadline }) : client.submit$(commandOf(arg as string), { deadline }),
};

interface List {
  readonly ops: string[];
  digest: number;
  /** The position that the last batch has seen, and the digest after each of its commands. */
  batch: LogPosition & { readonly digests: number[] };
  bulk: string;
}

/**
 * A replicated value whose commands throw after they have written. Its replica reports the state after each slot to the invariants, since
 * it may have applied writes without running a command. With `isRepeatable: false`, each run of a command writes another digest.
 */
const valueList = (
  { id, recorder, random }: NodeParts,
  weakNode: string | undefined,
  { isRepeatable }: { readonly isRepeatable: boolean },
) => {
  let isReplica = false;
  const salts = random.split('salts');
  const value = state({
    initial: { ops: [], digest: 0, batch: { index: -1, time: 0, digests: [] }, bulk: '' } as List,
    apply: (list, { op, fault }: Command, { index, time }) => {
      const position = list.ops.push(op) - 1;
      list.digest = hashOf(op, isRepeatable ? list.digest : list.digest + salts.uint32());
      if (list.batch.index !== index) list.batch = { index, time, digests: [] };
      list.batch.digests.push(list.digest);
      if (fault === 'large') list.bulk = incompressibleText(list.digest, BULK_BYTES);
      if (fault === 'throws') throw new Error(`there is no place for ${op}`);
      if (fault === 'overflows' && isReplica && id === weakNode) throw new RangeError('Maximum call stack size exceeded');
      return position;
    },
    read: (list, query: WatchedQuery | 'all') => (query === 'all' ? (list as never) : readList(list.ops, query)),
  });
  const observe = (machine: StateMachine): StateMachine => {
    const { apply, restore, restoring, takeWriteDigest } = machine as Required<StateMachine>;
    /** The number of commands that the invariants know of. */
    let reported = 0;
    const restored = (): void => {
      const { ops, digest } = machine.query('all') as List;
      reported = ops.length;
      recorder.restored(ops, digest);
    };
    const observed: Partial<StateMachine> = {
      apply(command, at) {
        isReplica = true;
        try {
          return apply(command, at);
        } finally {
          isReplica = false;
        }
      },
      // The replica calls this before and after each slot.
      takeWriteDigest() {
        if (machine.query('count') !== reported) {
          const { ops, batch } = machine.query('all') as List;
          for (; reported < ops.length; reported++)
            recorder.applied(batch, ops[reported] as string, reported, batch.digests.at(reported - ops.length) as number);
        }
        return takeWriteDigest();
      },
      restore: (chunks) => void [restore(chunks), restored()],
      restoring() {
        const { add, finish } = restoring();
        return { add, finish: () => void [finish(), restored()] };
      },
    };
    return Object.assign(machine, observed);
  };
  return [value, new ContainerModule(({ onActivation }) => onActivation(STATE_MACHINE, (_, machine) => observe(machine)))] as const;
};

const commandThrew: Coverage = {
  name: 'command threw',
  watch: (seen) => ({
    answered: ({ code }) => {
      if (code === 'COMMAND_THREW') seen();
    },
  }),
};

const copiedAfterOverflow: Coverage = {
  name: 'state copied after an overflow',
  watch: (seen) => ({
    logged: (_node, _level, message) => {
      if (message.includes('has replaced its state')) seen();
    },
  }),
};

const draftInParts: Coverage = {
  name: 'draft in parts',
  watch: (seen) => ({
    traced: (_node, { event, entry }) => {
      if (event === 'apply' && (entry as Entry).type === EntryType.Part) seen();
    },
  }),
};

/** The list as a replicated value whose commands never repeat their writes. A tenth throw, and a few are large or overflow the stack of the first node. */
export const valueListOn = (placed: Topology, kit: LogKit = MULTI_PAXOS): Subject<ListClient> => {
  const settings = { ...small(placed), ...SMALL_ENTRIES };
  const subject = listOn(placed);
  // A single node has no other executor, so an overflow would be the command's result.
  const weakNode = placed.nodes.length > 1 ? placed.nodes[0] : undefined;
  return {
    ...subject,
    group: (parts) => group('list', kit.protocol(settings), ...valueList(parts, weakNode, { isRepeatable: false })),
    workload,
    phrasebook: kit.phrasebook,
    invariants: [...listInvariants, ...kit.invariants(placed, settings)],
    coverage: [...(subject.coverage ?? []), commandThrew, draftInParts],
  };
};

/** The list as a replicated value in log format 11, in which every replica runs the commands, and a majority confirms their writes. */
export const confirmedValueListOn = (placed: Topology): Subject<ListClient> => {
  const subject = listOn(placed);
  const settings = { ...small(placed), format: CONFIRMED_FORMAT };
  return {
    ...subject,
    group: (parts) => group('list', MULTI_PAXOS.protocol(settings), ...valueList(parts, placed.nodes[0], { isRepeatable: true })),
    workload,
    // That node stops if it needs a third copy in a row.
    mayFail: (error) => (error as Partial<SynodError>).code === 'THREW_ALONE',
    coverage: [...(subject.coverage ?? []), commandThrew, copiedAfterOverflow],
  };
};
