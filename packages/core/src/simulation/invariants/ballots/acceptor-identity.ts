import type { Ballot } from '../../../consensus/ballot.js';
import type { AcceptorReply } from './acceptor-evidence.js';

/**
 * Maps a node to the key under which checkers track an acceptor's promises and votes. With membership changes, the key is the ID of its
 * data directory, so a node that lost its disk is a different acceptor.
 */
export interface Owners {
  /** Returns the key of the acceptor that runs on the node now, with its current data directory. */
  present(node: string): string;
  /** Returns the key of the acceptor that sent this report under the node's name. */
  author(node: string, reply: AcceptorReply): string;
  /**
   * Returns the checkers' key for the acceptor that may vote as `node` at `ballot`. A node that lost its disk counts as a different
   * acceptor.
   */
  listed(node: string, ballot: Ballot): string;
}

/** Identifies each acceptor by its node name alone, which suffices if the membership never changes. */
export const BY_NAME: Owners = { present: (node) => node, author: (node) => node, listed: (node) => node };

/**
 * Returns the keys under which checkers track the acceptors in `by`, which promised `ballot`. Each element of `by` is a node name, followed
 * by its data directory ID unless the node is an initial member of the cluster.
 */
export const authors = (
  owners: Owners,
  { ballot, by = [] }: { readonly ballot: Ballot; readonly by?: readonly string[] },
): readonly string[] =>
  by.map((voter) => {
    const [node = '', generation = ''] = voter.split(' ');
    return owners.author(node, { ballot, by: generation });
  });
