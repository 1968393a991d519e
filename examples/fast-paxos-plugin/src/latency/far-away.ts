import type { ContainerModule } from 'inversify';
import { delay, mergeMap, of } from 'rxjs';
import { decorate } from 'synod';
import type { Effect } from 'synod/core/consensus';

/** Delays every message to another node by the given ms, to simulate distance. Local messages and disk writes are not delayed. */
export const farAway = (ms: number): ContainerModule =>
  decorate('*', (actor) => (mailbox$, context) => {
    const isRemote = (effect: Effect): boolean => effect.effect === 'send' && effect.to.node !== context.self.node;
    return actor(mailbox$, context).pipe(mergeMap((effect) => (isRemote(effect) ? of(effect).pipe(delay(ms)) : of(effect))));
  });
