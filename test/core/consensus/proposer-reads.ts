import { majority } from '@synod/core';
import type { Message } from '@synod/core/consensus';
import { SeededRandom } from '@synod/core/simulation';
import { QueryCall } from '../../../packages/core/src/consensus/multi-paxos/messages/calls.js';
import { PendingReads } from '../../../packages/core/src/consensus/multi-paxos/proposer/reads/pending-reads.js';
import { type MultiPaxosOptions, withDefaults } from '../../../packages/core/src/consensus/multi-paxos/shared/options.js';

type Given = ConstructorParameters<typeof PendingReads>;

const NODES = ['A', 'B', 'C'];

/** Runs the reads of B's proposer in isolation, with A as the leader. Records the sent messages and the completed calls. */
export const readsOfB = (
  options: Partial<MultiPaxosOptions> = {},
  { belief = {}, members = {} }: { readonly belief?: Partial<Given[2]>; readonly members?: object } = {},
) => {
  const sent: [node: string, message: Message][] = [];
  const completed: QueryCall[] = [];
  const context = { self: { node: 'B' }, now: () => 0, random: new SeededRandom(1), address: (_: string, node: string) => ({ node }) };
  const effects = { send: ({ node }: { node: string }, message: Message) => sent.push([node, message]) };
  const membership = { newest: { era: 0 }, settled: { era: 0 } };
  const known = { acceptors: NODES, learners: ['B'], quorum: majority(NODES), membership, ...members };
  const hint = { leader: 'A', learner: 'B', recordResponse() {}, recordRoundTrip() {}, wasSentToTarget: () => true, ...belief };
  const given = [context, effects, hint, known] as unknown as [Given[0], Given[1], Given[2], Given[3]];
  const reads = new PendingReads(...given, withDefaults(options), (calls) => {
    for (const call of calls) if (call !== undefined) completed.push(call as QueryCall);
  });
  const call = (deadline = 1000, consistency: QueryCall['consistency'] = 'linearizable') =>
    new QueryCall(new Uint8Array(1), deadline, { resolve: () => {}, reject: () => {} }, consistency);
  return { reads, sent, completed, call };
};
