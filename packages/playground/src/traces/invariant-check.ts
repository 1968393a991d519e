import { majority } from '@synod/core';
import type { ChooseEvent } from '@synod/core/consensus';
import { agreement, oneValuePerBallot, oneVote, promiseMonotone, safeAt, voteGuard } from '@synod/core/internal/simulation';
import type { AcceptorEvidence, AcceptorReply, Invariant, Observer } from '@synod/core/simulation';
import type { TracedEvent } from '@synod/core/tracing';
import { SAFE_AT_VOTES } from '../history/text-patterns.js';
import { CHECKED_PROTOCOLS } from '../saved/format.js';
import { isTextEvent } from './merge-traces.js';

/**
 * The kind of the made-up messages that pass ballots to the invariant checkers. The checkers expect to see the messages that a node
 * receives, but traces record only its actions.
 */
const SYNTHETIC_KIND = 'heard';
const evidence: AcceptorEvidence = {
  acceptor: 'acceptor',
  receiverRoles: [],
  kinds: [SYNTHETIC_KIND],
  replyIn: (message) => (message.kind === SYNTHETIC_KIND ? (message as unknown as AcceptorReply) : undefined),
  began: () => ({ promised: { round: 0, node: '' }, votes: [], truncatedBelow: 0 }),
};

/**
 * Checks a group's recorded events against the Paxos invariants, and describes the first violation. It uses only invariants that can be
 * checked from the middle of a history: a chosen value stays chosen, a ballot has one value, and an acceptor keeps its promises within one
 * incarnation.
 */
export const violationIn = (protocol: string, nodes: readonly string[], events: readonly TracedEvent[]): string | undefined => {
  if (!CHECKED_PROTOCOLS.includes(protocol)) return undefined;
  let violation: string | undefined;
  const watch = ({ name, watch }: Invariant): Observer =>
    watch((what) => (violation ??= `${name} does not hold: ${what.replace(SAFE_AT_VOTES, ' was chosen')}`));
  const quorum = majority(nodes);
  const clusterObservers = [agreement(quorum, evidence), oneValuePerBallot(quorum)].map(watch);
  const incarnationObservers = (): readonly Observer[] =>
    [oneVote(quorum, evidence), promiseMonotone(evidence), voteGuard(evidence)].map(watch);
  const observersByNode = new Map(nodes.map((node) => [node, incarnationObservers()]));
  const chosen = watch(safeAt(quorum, evidence));
  for (const node of nodes) {
    // The promises made before the trace began are unknown, so report every acceptor to the `safeAt` checker as having lost its promises.
    // That checker of proposed values then does not assume that any acceptor is still free to vote.
    chosen.received?.({
      from: { node, group: '', role: '' },
      to: { node, group: '', role: '' },
      message: { kind: SYNTHETIC_KIND, ballot: { round: 1, node } },
    } as never);
    chosen.wiped?.(node);
  }
  for (const event of events) {
    const { node } = event;
    if (isTextEvent(event) && event.of === 'started') observersByNode.set(node, incarnationObservers());
    for (const observer of [...clusterObservers, ...(observersByNode.get(node) ?? [])])
      if (observer.traces?.includes(event.event)) observer.traced?.(node, event);
    if (event.event === 'propose') chosen.traced?.(node, event);
    // A `choose` event implies a quorum of votes that the traces may lack, so give the invariant checker a vote for the chosen value from
    // every node.
    if (event.event === 'choose')
      for (const voter of nodes) chosen.traced?.(voter, { ...(event as unknown as ChooseEvent), event: 'vote' });
    if (violation !== undefined) return violation;
  }
  return undefined;
};
