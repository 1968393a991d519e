import type { Hash } from './acceptor/history.js';
import type { Order } from './acceptor/pick.js';
import type { Command } from './command.js';

/**
 * The trace events of Speculative Paxos, for transcripts and invariants. Logs are identified by their hashes, accompanied by the commands
 * concerned.
 */
export type SpeculativeEvent =
  /** An acceptor starts, in a group with these members. */
  | { readonly event: 'start'; readonly members: readonly string[] }
  /** An acceptor campaigns to lead this view. */
  | { readonly event: 'stand'; readonly view: number }
  | { readonly event: 'promise'; readonly view: number }
  | {
      readonly event: 'enter';
      readonly view: number;
      readonly order: Order;
      readonly length: number;
      /** The slot at which `commands`, the rest of the acceptor's log, start. */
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
   * A leader counts other acceptors as sharing its log beyond the chosen prefix. Each comes with the hash of the shared prefix, which its
   * log must contain.
   */
  | { readonly event: 'count'; readonly view: number; readonly same: readonly AcceptorMatch[] }
  /** A proposer has received matching replies for one view from the acceptors in `by`. */
  | {
      readonly event: 'told';
      readonly view: number;
      readonly slot: number;
      readonly hash: Hash;
      readonly needs: string;
      readonly by: readonly string[];
    }
  | { readonly event: 'install'; readonly length: number; readonly hash: Hash };

/** An acceptor that a leader counts, with the hash of the log prefix that they share. */
export interface AcceptorMatch {
  readonly node: string;
  readonly hash: Hash | undefined;
}
