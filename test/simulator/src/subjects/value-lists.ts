import { group, multiPaxos, type StateMachine, type SynodError, state, type Topology } from '@synod/core';
import { STATE_MACHINE } from '@synod/core/consensus';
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
import { readList, type WatchedQuery } from '../watches/watched-query.js';
import { small } from './common.js';
import { listOn } from './lists.js';

/** One in this many commands throws on every node. */
const THROW_PERIOD = 10;
/** One in this many commands overflows the stack of one node. */
const OVERFLOW_PERIOD = 211;

interface Command extends Append {
  readonly fault?: 'throws' | 'overflows';
}

const hashOf = (text: string, seed = 0): number =>
  [...text].reduce((hash, letter) => (Math.imul(hash, 31) + letter.charCodeAt(0)) >>> 0, seed);

/** Decides from an operation's id whether it throws, so no random number is drawn. The probes of the final check never do. */
const commandOf = (op: string): Command => {
  if (op.startsWith('probe')) return { op };
  const hash = hashOf(op) >>> 1;
  return hash % THROW_PERIOD === 0 ? { op, fault: 'throws' } : hash % OVERFLOW_PERIOD === 0 ? { op, fault: 'overflows' } : { op };
};

const workload: Workload<ListClient> = {
  ...listWorkload(),
  ask: (client, { op, arg }, deadline) =>
    op === 'length' ? client.query$('count', { deadline }) : client.submit$(commandOf(arg as string), { deadline }),
};

interface List {
  readonly ops: string[];
  digest: number;
}

/** A replicated value whose commands throw after they have written. Its replica reports to the invariants, and its copies do not. */
const valueList = ({ id, recorder }: NodeParts, weakNode: string | undefined) => {
  let isReplica = false;
  /** The reports about the commands of the current slot. Undefined once the slot is certain to be rolled back. */
  let reports: (() => void)[] | undefined = [];
  const value = state({
    initial: { ops: [], digest: 0 } as List,
    apply: (list, { op, fault }: Command, at) => {
      const position = list.ops.push(op) - 1;
      const digest = (list.digest = hashOf(op, list.digest));
      if (fault === 'throws') throw new Error(`there is no place for ${op}`);
      if (!isReplica) return position;
      if (fault === 'overflows' && id === weakNode) {
        reports = undefined;
        throw new RangeError('Maximum call stack size exceeded');
      }
      reports?.push(() => recorder.applied(at, op, position, digest));
      return position;
    },
    read: (list, query: WatchedQuery | 'all') => (query === 'all' ? (list as never) : readList(list.ops, query)),
  });
  const observe = (machine: StateMachine): StateMachine => {
    const { apply, restore, restoring, takeWriteDigest } = machine as Required<StateMachine>;
    const restored = (): void => {
      const { ops, digest } = machine.query('all') as List;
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
        for (const report of reports ?? []) report();
        reports = [];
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

/** The list as a replicated value. A tenth of its commands throw, and a few overflow the stack of the first node. */
export const valueListOn = (placed: Topology): Subject<ListClient> => {
  const subject = listOn(placed);
  return {
    ...subject,
    group: (parts) => group('list', multiPaxos(small(placed)), ...valueList(parts, placed.nodes[0])),
    workload,
    // That node stops if it needs a third copy in a row.
    mayFail: (error) => (error as Partial<SynodError>).code === 'THREW_ALONE',
    coverage: [...(subject.coverage ?? []), commandThrew, copiedAfterOverflow],
  };
};
