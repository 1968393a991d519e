import type { Command } from '../command.js';
import { type Hash, hashesFrom } from './history.js';

/** The sources of a view's command order: network delivery, or the view's leader. */
export const ORDERS = ['network', 'leader'] as const;
export type Order = (typeof ORDERS)[number];

/** A replica's log, as it reports it to the candidate in a view change. */
export interface Report {
  /** The view that the replica is in. `order` is that view's order, and `began` the length of its initial log. */
  readonly last: number;
  readonly order: Order;
  readonly began: number;
  /** Length of the prefix that the replica knows to be chosen. */
  readonly chosen: number;
  /**
   * The hash of the replica's log before the candidate's slot `first`. `commands` are its commands from there on, and are empty if the log
   * is shorter.
   */
  readonly before: Hash;
  readonly commands: readonly Command[];
}

/**
 * Merges the reported logs in a view change (`begin` in the specification). Returns the commands with which the new view starts from slot
 * `first` on: all that may have been chosen, and nothing else. Proposers resend any other commands that they still need.
 *
 * All slots below `first` are chosen, and `before` is their hash. `least` is the min number of logs of the newest view that must agree on a
 * command for it to be possibly chosen.
 */
export const pick = (first: number, before: Hash, reports: readonly Report[], least: number): readonly Command[] => {
  const newest = Math.max(...reports.map(({ last }) => last));
  const logs = reports
    .filter((report) => report.last === newest && report.before === before)
    .map((report) => ({ ...report, hashes: hashesFrom(before, report.commands) }));
  const longest = logs.reduce((a, b) => (b.commands.length > a.commands.length ? b : a));
  const furthest = logs.reduce((a, b) => (b.chosen > a.chosen ? b : a));
  const picked: Command[] = [];
  if (longest.order === 'leader') picked.push(...longest.commands);
  else {
    const known = furthest.chosen > furthest.began ? furthest : longest;
    picked.push(...known.commands.slice(0, Math.max(0, Math.max(known.chosen, known.began) - first)));
    let hash = known.hashes[picked.length];
    for (;;) {
      const { length } = picked;
      const next = logs.filter(({ hashes, commands }) => hashes[length] === hash && commands.length > length);
      const way = next.find(({ hashes }) => next.filter((other) => other.hashes[length + 1] === hashes[length + 1]).length >= least);
      if (way === undefined) break;
      picked.push(way.commands[length] as Command);
      hash = way.hashes[length + 1];
    }
  }
  return picked;
};
