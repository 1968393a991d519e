import { actorContext, DurableActor, durableActors, history } from '@synod/durable-actors';
import { testActors } from '@synod/durable-actors/testing';
import { print, take } from './support/index.mjs';

const DAY_MS = 86_400_000;

class Subscription extends DurableActor {
  bills = history(this, 'bills', { maxEntries: 3 });
  state = { count: 0 };
  ctx = actorContext(this);

  start(when, price) {
    this.after(when, 'billing').bill(price);
  }
  bill(price) {
    this.state.count++;
    this.bills.append({ price, day: Math.round((this.ctx.now - startMs) / DAY_MS) });
    this.start(2 * DAY_MS, price + 1);
  }
  cancel() {
    this.cancelTimer('billing');
  }
}

const { actors, advance, now } = await testActors(durableActors({ actors: { Subscription } }));
const startMs = now();
const keys = ['repeated', 'replaced', 'cancelled', 'deleted'];
for (const key of keys) await actors.Subscription(key).start(DAY_MS, 10);
await actors.Subscription('replaced').start(new Date(startMs + 7 * DAY_MS), 50);
await advance(4 * DAY_MS);
await actors.Subscription('cancelled').cancel();
await actors.Subscription.delete('deleted');
await advance(6 * DAY_MS);
for (const key of keys) print(`${key} timer`, await actors.Subscription.state(key));
print('pending timers', (await actors.stats()).timers);
const bills = await take(3, actors.Subscription.history('repeated', 'bills', { last: 10 }));
print(
  'trimmed history',
  bills.map(({ entry }) => entry),
);
const [next] = await take(1, actors.Subscription.history('repeated', 'bills', { after: bills[0].cursor }));
print('history after a cursor', next.entry);
