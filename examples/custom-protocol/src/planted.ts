import { concatMap, filter } from 'rxjs';
import { decorate } from 'synod';
import { Kind } from './acceptor-log.ts';

/** Counts replies instead of acceptors: each reply with a value arrives twice, the second time under another acceptor's name. */
export const countsDuplicates = decorate(
  'coordinator',
  (actor) => (mailbox$, context) =>
    actor(
      mailbox$.pipe(
        concatMap((envelope) => {
          if (envelope.message.kind !== 'stored') return [envelope];
          const another = context.address('acceptor', envelope.from.node === 'a' ? 'b' : 'a');
          return [envelope, { ...envelope, from: another }];
        }),
      ),
      context,
    ),
);

/** Replies without persisting the value. */
export const skipsPersist = decorate(
  'acceptor',
  (actor) => (mailbox$, context) =>
    actor(mailbox$, context).pipe(
      filter((output) => output.effect !== 'checkpoint' && !(output.effect === 'persist' && output.record[0] === Kind.Stored)),
    ),
);
