import { type CommandContext, type Group, multiPaxos, replicated } from '@synod/core';
import type { SeededRandom } from '@synod/core/simulation';
import { DEFAULT_POLICY, fastPaxos } from '../fixed-limit-fast-paxos.js';
import { incompressibleText } from '../incompressible-text.js';
import type { Scenario } from './scenario.js';

/** Identifies a whole state, because each entry ends with a hash of all entries before it. */
export interface View {
  readonly length: number;
  readonly last: string;
}

/** The result of a command: the state after it, and the id of the call if the command declined it. */
export interface Receipt extends View {
  readonly declined?: string;
}

interface Journal {
  entries: string[];
  /** The data of the last large write. */
  bulk?: string;
}

type Command = (journal: Journal, id: string, context: CommandContext) => Receipt;

/** One execution of a call, with the last entry before and after it. They are the same if the command declined or threw. */
export interface Execution {
  readonly command: string;
  readonly id: string;
  readonly before: string;
  readonly after: string;
}

interface ProcessOptions {
  /** Its version of the code, or its value of a setting. */
  readonly release: number;
  /** True once its machine has had a deploy. */
  readonly isDeployed?: boolean;
  readonly random: SeededRandom;
  readonly changedReplay?: 'accept';
  onExecuted?(execution: Execution): void;
}

/** The commands that use something outside the state. `append` does not. */
export const DIFFERING_COMMANDS = ['stamp', 'book', 'check'] as const;

/** Limits under which a write of `BULK_BYTES` needs more parts than the window has slots. */
const SMALL_ENTRIES = { commandBytes: 1024, batchBytes: 512, window: { slots: 4 } };
const BULK_BYTES = 6400;

const hashOf = (text: string): string => [...text].reduce((hash, unit) => (Math.imul(hash, 31) + unit.charCodeAt(0)) >>> 0, 7).toString(36);

const viewOf = ({ entries }: { readonly entries: readonly string[] }): View => ({ length: entries.length, last: entries.at(-1) ?? '' });

/** Returns the id of the call that wrote an entry. */
export const idOf = (entry: string): string => entry.slice(0, entry.indexOf(' '));

/** Returns the `index` and `time` that the command of an entry has seen. Only the entries of format 12 have them. */
export const positionOf = (entry: string): { readonly index: number; readonly time: number } | undefined => {
  const [, index, time] = /@(\d+),(\d+)/.exec(entry) ?? [];
  return index === undefined ? undefined : { index: Number(index), time: Number(time) };
};

/** Builds the program of one process. */
export const programOf = (
  { protocol, format, difference, confirm, hasShortLog, hasLargeWrites, migrates }: Scenario,
  { release, isDeployed, random, changedReplay, onExecuted }: ProcessOptions,
) => {
  let counter = 0;
  const outside = {
    edit: () => release,
    setting: () => release,
    counter: () => counter++,
    coin: () => random.below(2),
    random: () => random.below(1_000_000),
  }[difference];
  // In format 12, no two runs of any command write the same.
  const signature = ({ index, time }: CommandContext): string =>
    format === 12 ? `/${random.uint32().toString(36)}@${index},${Math.floor(time)}` : '';
  const append = (journal: Journal, id: string, context: CommandContext, stamp = 0): Receipt => {
    journal.entries.push(`${id} ${stamp}${signature(context)} ${hashOf(viewOf(journal).last)}`);
    return viewOf(journal);
  };
  const log = {
    format: format !== 'switch' ? format : isDeployed ? 12 : 11,
    ...(hasLargeWrites && SMALL_ENTRIES),
    ...(hasShortLog && { tail: 4, snapshot: { slots: 16 } }),
    ...(!confirm && { confirm }),
    ...(changedReplay && { changedReplay }),
  };
  const observed =
    (command: string, run: Command): Command =>
    (journal, id, context) => {
      const before = viewOf(journal).last;
      let receipt: Receipt | undefined;
      try {
        return (receipt = run(journal, id, context));
      } finally {
        onExecuted?.({ command, id, before, after: receipt?.last ?? before });
      }
    };
  const first = replicated({
    name: 'journal',
    protocol:
      protocol === 'fast'
        ? fastPaxos(log)
        : protocol === 'default fast'
          ? fastPaxos({ ...log, ...DEFAULT_POLICY })
          : multiPaxos({ ...log, reads: protocol }),
    initial: { entries: [] } as Journal,
    commands: {
      append: observed('append', (journal, id, context) => append(journal, id, context)),
      stamp: observed('stamp', (journal, id, context) => append(journal, id, context, outside())),
      book: observed('book', (journal, id, context) =>
        outside() % 2 === 0 ? append(journal, id, context) : { ...viewOf(journal), declined: id },
      ),
      check: observed('check', (journal, id, context) => {
        const receipt = append(journal, id, context);
        if (outside() % 2 === 1) throw new Error(`${id} is not allowed`);
        return receipt;
      }),
      fill: observed('fill', (journal, id, context) => {
        journal.bulk = incompressibleText(random.uint32(), BULK_BYTES);
        return append(journal, id, context);
      }),
    },
    reads: { view: viewOf, entries: ({ entries }) => entries },
  });
  if (!migrates || !isDeployed) return first;
  return first.next({
    migrate: (journal) => {
      // The hash differs between releases, and with every earlier entry.
      journal.entries.push(`migration ${release} ${hashOf(viewOf(journal).last)}`);
      return journal;
    },
  });
};

export type Program = ReturnType<typeof programOf>;
export type Log = Program['group'] extends Group<infer Client> ? Client : never;
