import { type Group, multiPaxos, replicated } from '@synod/core';
import type { SeededRandom } from '@synod/core/simulation';
import { fastPaxos } from '@synod/fast-paxos';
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
}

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
  readonly random: SeededRandom;
  readonly changedReplay?: 'accept';
  onExecuted?(execution: Execution): void;
}

/** The commands that use something outside the state. `append` does not. */
export const DIFFERING_COMMANDS = ['stamp', 'book', 'check'] as const;

const hashOf = (text: string): string => [...text].reduce((hash, unit) => (Math.imul(hash, 31) + unit.charCodeAt(0)) >>> 0, 7).toString(36);

const viewOf = ({ entries }: { readonly entries: readonly string[] }): View => ({ length: entries.length, last: entries.at(-1) ?? '' });

const append = (journal: Journal, id: string, stamp = 0): Receipt => {
  journal.entries.push(`${id} ${stamp} ${hashOf(viewOf(journal).last)}`);
  return viewOf(journal);
};

/** Returns the id of the call that wrote an entry. */
export const idOf = (entry: string): string => entry.slice(0, entry.indexOf(' '));

/** Builds the program of one process. */
export const programOf = (
  { protocol, difference, confirm, hasShortLog }: Scenario,
  { release, random, changedReplay, onExecuted }: ProcessOptions,
) => {
  let counter = 0;
  const outside = {
    edit: () => release,
    setting: () => release,
    counter: () => counter++,
    coin: () => random.below(2),
    random: () => random.below(1_000_000),
  }[difference];
  const log = {
    ...(hasShortLog && { tail: 4, snapshot: { slots: 16 } }),
    ...(!confirm && { confirm }),
    ...(changedReplay && { changedReplay }),
  };
  const observed =
    (command: string, run: (journal: Journal, id: string) => Receipt) =>
    (journal: Journal, id: string): Receipt => {
      const before = viewOf(journal).last;
      let receipt: Receipt | undefined;
      try {
        return (receipt = run(journal, id));
      } finally {
        onExecuted?.({ command, id, before, after: receipt?.last ?? before });
      }
    };
  return replicated({
    name: 'journal',
    protocol: protocol === 'fast' ? fastPaxos(log) : multiPaxos({ ...log, reads: protocol }),
    initial: { entries: [] } as Journal,
    commands: {
      append: observed('append', (journal, id) => append(journal, id)),
      stamp: observed('stamp', (journal, id) => append(journal, id, outside())),
      book: observed('book', (journal, id) => (outside() % 2 === 0 ? append(journal, id) : { ...viewOf(journal), declined: id })),
      check: observed('check', (journal, id) => {
        const receipt = append(journal, id);
        if (outside() % 2 === 1) throw new Error(`${id} is not allowed`);
        return receipt;
      }),
    },
    reads: { view: viewOf, entries: ({ entries }) => entries },
  });
};

export type Program = ReturnType<typeof programOf>;
export type Log = Program['group'] extends Group<infer Client> ? Client : never;
