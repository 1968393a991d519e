import { colocated, type Topology } from '@synod/core';
import type { Address } from '@synod/core/consensus';
import { AddressBook } from '../../../packages/core/src/actor/address.js';
import type { Ballot } from '../../../packages/core/src/consensus/ballot.js';
import { MembershipView } from '../../../packages/core/src/consensus/multi-paxos/shared/membership-view.js';
import { placementOf } from '../../../packages/core/src/consensus/multi-paxos/shared/role-placement.js';
import { majority } from '../../../packages/core/src/consensus/quorums/majority.js';
import { type Entry, EntryType, emptyEntry } from '../../../packages/core/src/replication/log/entry.js';
import { type Configuration, FOUNDER_GENERATION, type Membership } from '../../../packages/core/src/replication/log/membership.js';

/** Parses a ballot such as `2.B`. */
export const ballotOf = (text: string): Ballot => {
  const [round, node] = text.split('.') as [string, string];
  return { round: Number(round), node };
};

/** Returns an entry whose payload is `value`, for tests that do not execute it. */
export const entryOf = (value: string): Entry => ({
  ...emptyEntry(EntryType.Noop, 0),
  type: EntryType.Batch,
  session: 1,
  seq: value.charCodeAt(0),
  origin: value,
  payload: new TextEncoder().encode(value),
});

export const kindsOf = (messages: readonly { readonly kind: string }[]): string[] => messages.map(({ kind }) => kind);

export const payloadOf = (entry: Entry): string => new TextDecoder().decode(entry.payload) || 'no-op';

const book = new AddressBook();
export const addressOf = (node: string, role: string): Address => book.of(node, 'log', role);

/** Returns a view whose membership can change. Default: a, b and c, each with every role. */
export const membershipViewOf = (initial: Topology = colocated(['a', 'b', 'c'])): MembershipView =>
  new MembershipView(placementOf(initial), initial, majority);

/** Returns a configuration of nodes with every role. A node is a founding member, unless it is written as `name/generation`. */
export const configurationOf = (era: number, ...nodes: string[]): Configuration => ({
  version: era,
  era,
  members: nodes.map((member) => {
    const [node = '', data = FOUNDER_GENERATION] = member.split('/');
    return { node, data, roles: ['proposer', 'leader', 'acceptor', 'learner'], at: '' };
  }),
});

/** Returns the membership during the change from the founding members `before` to `nodes`, which starts era 1. */
export const changingTo = (nodes: readonly string[], before: readonly string[] = ['a', 'b', 'c']): Membership => ({
  newest: configurationOf(1, ...nodes),
  before: configurationOf(0, ...before),
  settled: { era: 0, floor: 0 },
});

/** Returns the membership once that change is settled. */
export const settledAt = (floor: number, membership: Membership): Membership => ({ ...membership, settled: { era: 1, floor } });
