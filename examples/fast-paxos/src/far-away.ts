import { decorate } from '@synod/core';
import type { Effect } from '@synod/core/consensus';
import type { ContainerModule } from 'inversify';
import { delay, mergeMap, of } from 'rxjs';

/** Delays every message to another node by the given ms, to simulate distance. Local messages and disk writes are not delayed. */
export const farAway = (ms: number): ContainerModule =>
  decorate('*', (actor) => (mailbox$, context) => {
    const leaves = (effect: Effect): boolean => effect.effect === 'send' && effect.to.node !== context.self.node;
    return actor(mailbox$, context).pipe(mergeMap((effect) => (leaves(effect) ? of(effect).pipe(delay(ms)) : of(effect))));
  });
