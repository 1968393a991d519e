import { counts, type Group, group, multiPaxos, quorums, type ReplicatedClient, state } from '@synod/core';
import { election } from '@synod/core/multi-paxos';
import { epaxos } from '@synod/epaxos';
import { fastPaxos } from '@synod/fast-paxos';
import { speculativePaxos } from '@synod/speculative-paxos';
import { optionsOf } from './protocol-options.js';

/** A replicated map of counters. Each command increments the counter of one key. */
export type Counters = Group<ReplicatedClient<string, number, string, number>>;

interface Led {
  /** The preferred leaders, best first. Without them the leader is random. */
  readonly leaders?: readonly string[];
}

/** The protocol and options with which the counters are replicated. */
export type Choice = {
  /** The longest round trip between two nodes, which the timeouts must suit. Default: 0. */
  readonly roundTripMs?: number;
} & (
  | ({
      readonly protocol: 'multiPaxos';
      /** The quorum sizes. Default: majorities. */
      readonly quorums?: { readonly phase1: number; readonly phase2: number };
    } & Led)
  | ({ readonly protocol: 'fastPaxos' } & Led)
  | { readonly protocol: 'epaxos' | 'speculativePaxos' }
);

const counters = () =>
  state({
    initial: {} as Record<string, number>,
    apply: (all, key: string) => (all[key] = (all[key] ?? 0) + 1),
    read: (all, key: string) => all[key] ?? 0,
  });

const electionParts = ({ leaders }: Led) => (leaders === undefined ? [] : [election(() => leaders)]);

export const groupOf = (choice: Choice): Counters => {
  const options = optionsOf(choice);
  switch (choice.protocol) {
    case 'multiPaxos': {
      const parts = choice.quorums === undefined ? [] : [quorums(counts(choice.quorums))];
      return group('counters', multiPaxos(options), counters(), ...electionParts(choice), ...parts);
    }
    case 'fastPaxos':
      return group('counters', fastPaxos(options), counters(), ...electionParts(choice));
    case 'epaxos':
      return group('counters', epaxos(counters(), { command: (key) => key, query: (key) => key }, options));
    case 'speculativePaxos':
      return group('counters', speculativePaxos(counters(), options));
  }
};
