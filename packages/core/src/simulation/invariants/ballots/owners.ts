import type { Ballot } from '../../../consensus/ballot.js';
import type { Told } from './acceptor-evidence.js';

/** Maps a node to the identity key under which checkers track an acceptor's promises and votes. */
export interface Owners {
  /** Returns the key of the node with its current generation. */
  present(node: string): string;
  /** Returns the key of the acceptor that sent this report under the node's name. */
  author(node: string, told: Told): string;
  /** Returns the key of the acceptor whose vote counts under the node's name at this ballot. */
  listed(node: string, ballot: Ballot): string;
}

/** `Owners` for static membership, where the node name is a sufficient key. */
export const BY_NAME: Owners = { present: (node) => node, author: (node) => node, listed: (node) => node };

/** Returns the keys of the acceptors in `by` that promised a ballot. Each is given by name, plus its generation if it joined later. */
export const authors = (
  owners: Owners,
  { ballot, by = [] }: { readonly ballot: Ballot; readonly by?: readonly string[] },
): readonly string[] =>
  by.map((voter) => {
    const [node = '', data = ''] = voter.split(' ');
    return owners.author(node, { ballot, by: data });
  });
