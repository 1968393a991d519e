import type { Hash } from './acceptor/hash-chained-log.js';
import type { Order } from './acceptor/log-merge.js';
import type { Command } from './command.js';

/**
 * The trace events of Speculative Paxos, for transcripts and invariants. Logs are identified by their hashes, accompanied by the commands
 * concerned.
 */
export type SpeculativeEvent =
  /** An acceptor starts, in a group with these members. */
  | { readonly event: 'start'; readonly members: readonly string[] }
  /** An acceptor starts a view change, as the candidate to lead `view`. */
  | { readonly event: 'stand'; readonly view: number }
  | { readonly event: 'promise'; readonly view: number }
  | {
      readonly event: 'enter';
      readonly view: number;
      readonly order: Order;
      readonly length: number;
      /** The slot of the first of `commands`, which run from there to the end of the acceptor's log. */
      readonly from: number;
      readonly commands: readonly Command[];
    }
  /** A leader starts a view, based on the reports of the nodes in `by`. Its log has these commands from slot `from` on. */
  | {
      readonly event: 'begin';
      readonly view: number;
      readonly order: Order;
      readonly by: readonly string[];
      readonly from: number;
      readonly commands: readonly Command[];
    }
  | {
      readonly event: 'execute';
      readonly view: number;
      readonly order: Order;
      readonly slot: number;
      readonly hash: Hash;
      readonly command: Command;
    }
  /** An acceptor rolls back executed commands that were removed from its log. */
  | { readonly event: 'take back'; readonly from: number; readonly length: number; readonly commands: readonly Command[] }
  /** An acceptor learns that the commands from slot `from` on are chosen. `hashes` has the log's hash after each. */
  | { readonly event: 'choose'; readonly from: number; readonly hashes: readonly Hash[]; readonly commands: readonly Command[] }
  /**
   * A leader believes that the acceptors in `same` share its log beyond the chosen prefix. Each comes with the hash of the shared prefix,
   * so that an invariant can check that its log really contains it.
   */
  | { readonly event: 'count'; readonly view: number; readonly same: readonly AcceptorMatch[] }
  /**
   * A proposer has accepted a command's outcome: the acceptors in `by` reported the same view, slot and log hash, and form the quorum that
   * `needs` names.
   */
  | {
      readonly event: 'told';
      readonly view: number;
      readonly slot: number;
      readonly hash: Hash;
      readonly needs: string;
      readonly by: readonly string[];
    }
  | { readonly event: 'install'; readonly length: number; readonly hash: Hash };

/** An acceptor whose log the leader believes to match its own, with the hash of the prefix that they share. */
export interface AcceptorMatch {
  readonly node: string;
  readonly hash: Hash | undefined;
}
