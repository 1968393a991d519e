import { delay, mergeMap, of } from 'rxjs';
import { colocated, decorate, multiPaxos, type Topology } from 'synod';
import { election } from 'synod/core/multi-paxos';
import { DurableActor, type DurableActors, durableActors } from 'synod/durable-actors';
import { fastPaxos } from 'synod/fast-paxos';
import { homeSite } from '../index.ts';
import { lagReports } from '../lag-reports.ts';

export const cluster: Topology = colocated(['a', 'b', 'c', 'd']);
const home = ['a', 'b'];

// Each stage stands for one release of your program.
const stages = new Map([
  ['classic', { protocol: multiPaxos(), plugins: [] }],
  ['fast', { protocol: fastPaxos({ startedAs: 'multiPaxos' }), plugins: [] }],
  ['home', { protocol: fastPaxos({ startedAs: 'multiPaxos' }), plugins: [homeSite(home), lagReports] }],
]);

class Counter extends DurableActor {
  state = { count: 0 };

  add(): number {
    return ++this.state.count;
  }
}

// Simulates distance on one machine: a message takes 10 ms within a site, and 60 ms between the home site and the other.
const distance = decorate('*', (actor) => (mailbox$, context) => {
  const from = context.self.node;
  return actor(mailbox$, context).pipe(
    mergeMap((effect) => {
      if (effect.effect !== 'send' || effect.to.node === from) return of(effect);
      return of(effect).pipe(delay(home.includes(from) === home.includes(effect.to.node) ? 10 : 60, context.scheduler));
    }),
  );
});

export const shopAt = (self: string, stage: string): DurableActors<{ Counter: typeof Counter }> => {
  const { protocol, plugins = [] } = stages.get(stage) ?? {};
  if (protocol === undefined) throw new Error(`the stage must be one of ${[...stages.keys()].join(', ')}`);
  const leaderAtHome = election(() => home);
  return durableActors({ actors: { Counter }, protocol, runsActors: home.includes(self) }, leaderAtHome, distance, ...plugins);
};
