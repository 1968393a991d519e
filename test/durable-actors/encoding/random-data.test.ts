import { replicated, silentLogger } from '@synod/core';
import { testValue } from '@synod/core/testing';
import { DurableActor, durableActors } from '@synod/durable-actors';
import { testActors } from '@synod/durable-actors/testing';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { describeBehavior, randomData } from '../../support/random-data.js';
import { byTier, FIRST_SEED } from '../../support/tier.js';

let create: () => unknown;

const cell = replicated({
  initial: { part: null as unknown },
  commands: {
    put: (value, part: unknown) => void (value.part = part),
    store: (value) => void (value.part = create()),
    give: () => create(),
  },
  reads: { get: (value) => value.part, find: () => create(), echo: (_, part: unknown) => part },
});

class Cell extends DurableActor {
  state = { part: null as unknown };
  put(part: unknown) {
    this.state.part = part;
  }
  store() {
    this.state.part = create();
  }
  give() {
    return create();
  }
  get() {
    return this.state.part;
  }
}

test('random data behaves as before or is refused with its path, in values, actors, arguments and results', async () => {
  const { actors } = await testActors(durableActors({ actors: { Cell } }));
  const counts = { kept: 0, refused: 0, actors: 0 };
  const property = fc.asyncProperty(randomData, async (data) => {
    ({ create } = data);
    const [value, actor] = [testValue(cell, { logger: silentLogger }), actors.Cell(String(counts.actors++))];
    const snapshot = () => testValue(cell, { from: value }).get();
    const routes: Record<string, [send: () => unknown, fetch?: () => unknown]> = {
      'the argument of a command': [() => value.put(create()), () => value.get()],
      'the argument of a read': [() => value.echo(create())],
      'a value': [() => value.store(), snapshot],
      'the result of a command': [() => value.give()],
      'the result of a read': [() => value.find()],
      'the argument of a method': [() => actor.put(create()), () => actor.get()],
      'the state of an actor': [() => actor.store(), () => actor.get()],
      'the result of a method': [() => actor.give()],
    };
    for (const [route, [send, fetch]] of Object.entries(routes)) {
      const [outcome] = await Promise.allSettled([Promise.try(send)]);
      if (outcome.status === 'fulfilled')
        expect(describeBehavior(fetch ? await fetch() : outcome.value), route).toEqual(describeBehavior(create()));
      else {
        if (data.isOrdinary) throw outcome.reason;
        expect(outcome.reason.code, route).toMatch(/^(NOT_PLAIN_DATA|QUERY_FAILED|LOST_WRITE)$/);
        expect(outcome.reason.message, route).toMatch(/\[\d\]|contains itself|no symbol keys/);
      }
      counts[outcome.status === 'fulfilled' ? 'kept' : 'refused']++;
    }
  });
  await fc.assert(property, { seed: FIRST_SEED, numRuns: byTier(300, 5000) });
  expect(Math.min(counts.kept, counts.refused)).toBeGreaterThan(counts.actors);
});
