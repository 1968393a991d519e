import { counts, type Group, group, multiPaxos, quorums, type ReplicatedClient, state } from '@synod/core';
import { election } from '@synod/core/multi-paxos';
import { epaxos } from '@synod/epaxos';
import { fastPaxos } from '@synod/fast-paxos';
import { speculativePaxos } from '@synod/speculative-paxos';

/** A replicated map of counters. Each command increments the counter of one key. */
export type Counters = Group<ReplicatedClient<string, number, string, number>>;

interface Led {
  /** The preferred leaders, best first. Without them the leader is random. */
  readonly leaders?: readonly string[];
}

/** The protocol and options with which the counters are replicated. */
export type Choice =
  | ({
      readonly protocol: 'multiPaxos';
      /** The quorum sizes. Default: majorities. */
      readonly quorums?: { readonly phase1: number; readonly phase2: number };
    } & Led)
  | ({ readonly protocol: 'fastPaxos' } & Led)
  | { readonly protocol: 'epaxos' | 'speculativePaxos' };

const counters = () =>
  state({
    initial: {} as Record<string, number>,
    apply: (all, key: string) => (all[key] = (all[key] ?? 0) + 1),
    read: (all, key: string) => all[key] ?? 0,
  });

/** Not all protocols can confirm writes, so none does, to keep them comparable. */
const UNCONFIRMED = { confirm: false };

const electionParts = ({ leaders }: Led) => (leaders === undefined ? [] : [election(() => leaders)]);

export const groupOf = (choice: Choice): Counters => {
  switch (choice.protocol) {
    case 'multiPaxos': {
      const parts = choice.quorums === undefined ? [] : [quorums(counts(choice.quorums))];
      return group('counters', multiPaxos(UNCONFIRMED), counters(), ...electionParts(choice), ...parts);
    }
    case 'fastPaxos':
      return group('counters', fastPaxos(UNCONFIRMED), counters(), ...electionParts(choice));
    case 'epaxos':
      return group('counters', epaxos(counters(), { command: (key) => key, query: (key) => key }, UNCONFIRMED));
    case 'speculativePaxos':
      return group('counters', speculativePaxos(counters(), UNCONFIRMED));
  }
};
