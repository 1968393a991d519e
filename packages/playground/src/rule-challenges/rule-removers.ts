import { decorate } from '@synod/core';
import { Effects, NO_BALLOT } from '@synod/core/consensus';
import type { ActorDecorator } from '@synod/core/internal';
import { AcceptorRules, acceptorCheckpoint, recoverAcceptor } from '@synod/core/internal';
import type { NodeParts } from '@synod/core/simulation';
import type { AcceptorState } from '@synod/core/synod';
import { delay, filter, map, mergeMap, Observable, of, tap } from 'rxjs';

/**
 * A function that returns decorators (wrappers of a node's roles) that make single-decree Paxos violate one rule. Call it at each start of
 * a node, and install the decorators before the node parts that observe messages.
 */
type RuleRemover = (parts: Pick<NodeParts, 'scheduler'>, acceptors: readonly string[]) => readonly ReturnType<typeof decorate>[];

/** Removes the quorum rule: a reply from one acceptor counts as a reply from all. */
const oneCountsForAll =
  (acceptors: readonly string[]): ActorDecorator =>
  (actor) =>
  (mailbox$, context) => {
    const counted$ = mailbox$.pipe(
      mergeMap((envelope) =>
        ['promise', 'accepted'].includes(envelope.message.kind)
          ? acceptors.map((node) => ({ ...envelope, from: context.address('acceptor', node) }))
          : [envelope],
      ),
    );
    return actor(counted$, context);
  };

/** Strips the previous vote from each promise that a proposer receives. */
const ignoresVotes: ActorDecorator = (actor) => (mailbox$, context) => {
  const inbox$ = mailbox$.pipe(
    map((envelope) => {
      const { message } = envelope;
      return message.kind === 'promise' ? { ...envelope, message: { ...message, voted: NO_BALLOT, value: new Uint8Array(0) } } : envelope;
    }),
  );
  return actor(inbox$, context);
};

/** Makes promises non-binding: each `prepare` is handled by a throwaway copy of the acceptor. */
const forgetsPromises: ActorDecorator = (actor) => (mailbox$, context) =>
  new Observable((subscriber) => {
    let state: AcceptorState = recoverAcceptor(context.recovered);
    const effects = new Effects((effect) => effect.effect !== 'persist' && subscriber.next(effect));
    const others$ = mailbox$.pipe(
      filter(({ from, message }) => {
        if (message.kind !== 'prepare') return true;
        const copy = new AcceptorRules({ tracing: context.tracing, gauges: {} }, effects, { ...state });
        copy.prepare(message as Parameters<AcceptorRules['prepare']>[0], from);
        return false;
      }),
    );
    const effects$ = actor(others$, context).pipe(
      tap((effect) => {
        if (effect.effect === 'persist') state = recoverAcceptor({ checkpoint: [acceptorCheckpoint(state)], records: [effect.record] });
      }),
    );
    return effects$.subscribe(subscriber);
  });

/** Delay in ms before a vote that was already sent is persisted. */
const WRITE_DELAY_MS = 1000;

/**
 * Removes the rule that an acceptor persists before it replies: from its first vote on, its disk writes are delayed, so that its messages
 * leave before their records are durable.
 */
const writesLate =
  (scheduler: NodeParts['scheduler']): ActorDecorator =>
  (actor) =>
  (mailbox$, context) => {
    let hasVoted = false;
    const inbox$ = mailbox$.pipe(
      tap(({ message }) => {
        hasVoted ||= message.kind === 'accept';
      }),
    );
    return actor(inbox$, context).pipe(
      mergeMap((effect) => {
        const isWrite = effect.effect === 'persist' || effect.effect === 'checkpoint';
        return hasVoted && isWrite ? of(effect).pipe(delay(WRITE_DELAY_MS, scheduler)) : of(effect);
      }),
    );
  };

/** For each rule named in `REMOVABLE_RULES`, the function that creates the role wrappers that make a node violate that rule. */
export const RULE_REMOVERS: Readonly<Record<string, RuleRemover>> = {
  quorum: (_, acceptors) => ['proposer', 'learner'].map((role) => decorate(role, oneCountsForAll(acceptors))),
  value: () => [decorate('proposer', ignoresVotes)],
  promises: () => [decorate('acceptor', forgetsPromises)],
  disk: ({ scheduler }) => [decorate('acceptor', writesLate(scheduler))],
};
