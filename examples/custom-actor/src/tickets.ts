import { mergeMap } from 'rxjs';
import { type ActorEffect, actor, msgpack } from 'synod';

type Request = { kind: 'take' } | { kind: 'crash' };
type Reply = { kind: 'ticket'; id: string };

const codec = msgpack<number>();

/** Issues ticket ids that never repeat, even after a crash. Each node counts by itself, so no consensus is needed. */
export const tickets = actor<Request, Reply>({
  name: 'tickets',
  supervision: 'restart',
  behavior: (mailbox$, context) => {
    const [saved] = context.recovered.checkpoint ?? [];
    let issued = saved === undefined ? 0 : codec.decode(saved);
    return mailbox$.pipe(
      mergeMap(({ from, message }): ActorEffect<Reply>[] => {
        if (message.kind === 'crash') throw new Error('crash requested');
        issued++;
        return [
          { effect: 'checkpoint', state: [codec.encode(issued)] },
          // The node holds the reply back until the checkpoint is durable.
          { effect: 'send', to: from, message: { kind: 'ticket', id: `${context.self.node}-${issued}` } },
        ];
      }),
    );
  },
});
