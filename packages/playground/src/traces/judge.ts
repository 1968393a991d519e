import { majority } from '@synod/core';
import type { ChooseEvent } from '@synod/core/consensus';
import {
  type AcceptorEvidence,
  agreement,
  type Invariant,
  type Observer,
  oneValuePerBallot,
  oneVote,
  promiseMonotone,
  safeAt,
  type Told,
  voteGuard,
} from '@synod/core/simulation';
import type { TracedEvent } from '@synod/core/tracing';
import { SAFE_AT_VOTES } from '../history/text-patterns.js';
import { isTextEvent } from './events.js';

/** The protocols that can be checked: their roles trace the steps of `consensus/trace-events.ts`, with slots. */
const JUDGED = ['multi-paxos', 'fast-paxos', 'synod'];

/**
 * The kind of a synthetic message. Traces record the nodes' actions but not the messages that they receive, so this supplies the ballots
 * that the invariants need.
 */
const HEARD = 'heard';
const evidence: AcceptorEvidence = {
  acceptor: 'acceptor',
  hearers: [],
  kinds: [HEARD],
  told: (message) => (message.kind === HEARD ? (message as unknown as Told) : undefined),
  began: () => ({ promised: { round: 0, node: '' }, votes: [], truncatedBelow: 0 }),
};

/**
 * Checks a group's recorded events against the Paxos invariants, and describes the first violation. It uses only invariants that can be
 * checked from the middle of a history: a chosen value stays chosen, a ballot has one value, and an acceptor keeps its promises within one
 * incarnation.
 */
export const violationIn = (protocol: string, nodes: readonly string[], events: readonly TracedEvent[]): string | undefined => {
  if (!JUDGED.includes(protocol)) return undefined;
  let violation: string | undefined;
  const watch = ({ name, watch }: Invariant): Observer =>
    watch((what) => (violation ??= `${name} does not hold: ${what.replace(SAFE_AT_VOTES, ' was chosen')}`));
  const quorum = majority(nodes);
  const ofAll = [agreement(quorum, evidence), oneValuePerBallot(quorum)].map(watch);
  const ofOneLife = (): readonly Observer[] => [oneVote(quorum, evidence), promiseMonotone(evidence), voteGuard(evidence)].map(watch);
  const lives = new Map(nodes.map((node) => [node, ofOneLife()]));
  const chosen = watch(safeAt(quorum, evidence));
  for (const node of nodes) {
    // No acceptor is assumed to be free to vote, because its earlier promises are unknown.
    chosen.received?.({
      from: { node, group: '', role: '' },
      to: { node, group: '', role: '' },
      message: { kind: HEARD, ballot: { round: 1, node } },
    } as never);
    chosen.wiped?.(node);
  }
  for (const event of events) {
    const { node } = event;
    if (isTextEvent(event) && event.of === 'started') lives.set(node, ofOneLife());
    for (const observer of [...ofAll, ...(lives.get(node) ?? [])])
      if (observer.traces?.includes(event.event)) observer.traced?.(node, event);
    if (event.event === 'propose') chosen.traced?.(node, event);
    // A node that treats a value as chosen has the votes of a quorum, so count it as voted for by all.
    if (event.event === 'choose')
      for (const voter of nodes) chosen.traced?.(voter, { ...(event as unknown as ChooseEvent), event: 'vote' });
    if (violation !== undefined) return violation;
  }
  return undefined;
};
