import type { Command } from '../command.js';
import { type Hash, hashesFrom } from './hash-chained-log.js';

/** The two ways in which a view can order commands: as the network delivers them, or as the view's leader decides. */
export const ORDERS = ['network', 'leader'] as const;
export type Order = (typeof ORDERS)[number];

/** A replica's log, as it reports it to the candidate in a view change. */
export interface Report {
  /** The last view that the reporting replica entered, as opposed to the newer one that it is promising. */
  readonly last: number;
  /** Whether the network or the leader orders the commands in the replica's view. */
  readonly order: Order;
  /** Length of the initial log of the reporting replica's view, which that view's leader carried over from earlier views. */
  readonly began: number;
  /** Length of the prefix that the replica knows to be chosen. */
  readonly chosen: number;
  /** The hash of the replica's log up to the first reported slot, which the view-change candidate sets in `StartViewChange.first`. */
  readonly before: Hash;
  /** The replica's commands from slot `StartViewChange.first` to the end of its log. Empty if the log ends before that slot. */
  readonly commands: readonly Command[];
}

/**
 * Merges the reported logs in a view change (`begin` in the specification). Returns the commands with which the new view starts from slot
 * `first` on: all that may have been chosen, and nothing else. Proposers resend any other commands that they still need.
 *
 * All slots below `first` are chosen, and `before` is their hash. `minAgreeing` is the min number of logs of the newest view that must agree on a
 * command for it to be possibly chosen.
 */
export const pick = (first: number, before: Hash, reports: readonly Report[], minAgreeing: number): readonly Command[] => {
  const newest = Math.max(...reports.map(({ last }) => last));
  const logs = reports
    .filter((report) => report.last === newest && report.before === before)
    .map((report) => ({ ...report, hashes: hashesFrom(before, report.commands) }));
  const longest = logs.reduce((a, b) => (b.commands.length > a.commands.length ? b : a));
  const furthest = logs.reduce((a, b) => (b.chosen > a.chosen ? b : a));
  const picked: Command[] = [];
  if (longest.order === 'leader') picked.push(...longest.commands);
  else {
    const base = furthest.chosen > furthest.began ? furthest : longest;
    picked.push(...base.commands.slice(0, Math.max(0, Math.max(base.chosen, base.began) - first)));
    let hash = base.hashes[picked.length];
    for (;;) {
      const { length } = picked;
      const next = logs.filter(({ hashes, commands }) => hashes[length] === hash && commands.length > length);
      const agreed = next.find(
        ({ hashes }) => next.filter((other) => other.hashes[length + 1] === hashes[length + 1]).length >= minAgreeing,
      );
      if (agreed === undefined) break;
      picked.push(agreed.commands[length] as Command);
      hash = agreed.hashes[length + 1];
    }
  }
  return picked;
};
