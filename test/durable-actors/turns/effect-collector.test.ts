import { actorContext, DurableActor, durableActors, history } from '@synod/durable-actors';
import { testActors } from '@synod/durable-actors/testing';
import { expect, test } from 'vitest';

const YEAR_MS = 365 * 86_400_000;

type Exposed = User & { deleteSelf(): void; after(when: number | Date): { cleanUp(): void } };
let body = (_: Exposed): unknown => undefined;

class User extends DurableActor {
  state = { name: '' };
  readonly events = history<string>(this, 'events', { maxAge: 5000 });
  readonly ctx = actorContext(this);

  run() {
    body(this as unknown as Exposed);
  }
  cleanUp() {}
}

const STEPS = {
  deleteSelf: (user: Exposed) => user.deleteSelf(),
  startTask: ({ ctx }: User) => ctx.startTask('cleanup').cleanUp(),
  cancelTask: ({ ctx }: User) => ctx.cancelTask('cleanup'),
  rename: ({ state }: User) => (state.name = 'new'),
  append: ({ events }: User) => events.append('entry'),
};

const run = async (method: typeof body) => {
  const { actors } = await testActors(durableActors({ actors: { User } }));
  body = method;
  const refusal = await actors
    .User('ada')
    .run()
    .catch(({ code, message }) => `${code}: ${message}`);
  return { refusal, timers: (await actors.stats()).timers };
};

test.each<[(keyof typeof STEPS)[], string, unknown]>([
  [['startTask', 'deleteSelf'], 'fails', expect.stringMatching(/^LOST_WRITE: User.run .* started a task before deleteSelf/)],
  [['deleteSelf', 'append'], 'fails', expect.stringMatching(/^LOST_WRITE: User.run .* appended to a history after deleteSelf/)],
  [['deleteSelf', 'rename'], 'fails', expect.stringMatching(/^LOST_WRITE: User.run .* changed its state after deleteSelf/)],
  [['rename', 'append', 'deleteSelf', 'startTask'], 'commits', undefined],
  [['startTask', 'cancelTask', 'deleteSelf'], 'commits', undefined],
])('a turn with the steps %j %s, and leaves no timer', async (steps, _, refusal) => {
  expect(await run((user) => steps.map((step) => STEPS[step](user)))).toEqual({ refusal, timers: 0 });
});

const REFUSED = { refusal: expect.stringMatching(/^BAD_OPTION: .* is a timestamp/), timers: 0 };
const SET = { refusal: undefined, timers: 1 };

test.each<[string, (now: number) => number | Date, object]>([
  ['a future timestamp is refused', (now) => now + 60_000, REFUSED],
  ['a past timestamp is refused', (now) => now - YEAR_MS, REFUSED],
  ['a Date is set', (now) => new Date(now + 60_000), SET],
  ['a delay of 10 years is set', () => 10 * YEAR_MS, SET],
  ['a delay of 500 years is set', () => 500 * YEAR_MS, SET],
])('a timer with %s', async (_, when, expected) => {
  expect(await run((user) => user.after(when(user.ctx.now)).cleanUp())).toEqual(expected);
});
