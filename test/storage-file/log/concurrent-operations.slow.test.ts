import { test } from 'vitest';
import { seeds } from '../../support/tier.js';
import { MemoryDisk } from '../memory-disk.js';
import { Model } from '../model.js';
import { follow, type Outcome, record, seededRandom, storageOn } from '../support.js';

const ROLES = ['often', 'sometimes', 'seldom', 'once'] as const;

/** Runs concurrent appends and checkpoints, completes disk operations in random order, and stops at a random step. */
const runUntilCrash = (disk: MemoryDisk, model: Model, draw: () => number, name: string): void => {
  const below = (bound: number): number => Math.floor(draw() * bound);
  const { storage, open, scheduler } = storageOn(disk);
  model.check(open());
  disk.hold();
  const running = new Map<string, { readonly outcome: Outcome<unknown>; readonly done: () => void }>();
  const settle = (): void => {
    for (const [what, { outcome, done }] of running) {
      if (outcome.error) throw outcome.error;
      if (outcome.state === 'done' && running.delete(what)) done();
    }
  };
  const steps = 100 + below(500);
  for (let step = 0; step < steps; step++) {
    const [dice, role] = [draw(), ROLES[Math.floor(draw() ** 3 * ROLES.length)] as string];
    if (dice < 0.15 && !running.has('append')) {
      const records = Array.from({ length: 1 + below(3) }, (_, i) => ({ role, content: `${name} ${step} ${i} ${'x'.repeat(below(500))}` }));
      const end = model.appended.push(...records);
      const outcome = follow(storage.append(records.map(({ content }) => record(content, role))));
      running.set('append', { outcome, done: () => (model.acknowledged = end) });
    } else if (dice < 0.22 && !running.has(role)) {
      const before = model.checkpoints.get(role) ?? [];
      const covers = Math.max(model.acknowledged - below(6), ...before.map((one) => one.covers), 0);
      const made = { covers, content: `${name} ${step} ${role}`, acknowledged: false };
      model.checkpoints.set(role, [...before, made]);
      const outcome = follow(storage.checkpoint(role, covers, [Buffer.from(made.content)]));
      running.set(role, { outcome, done: () => (made.acknowledged = true) });
    } else if (dice < 0.25) {
      scheduler.maxFrames = scheduler.now() + 200;
      scheduler.flush();
    } else {
      if (draw() < 0.3 && disk.held > 0) disk.swap();
      disk.release();
    }
    settle();
  }
};

test('after a crash during concurrent operations, recovery returns all acknowledged data and invents none', () => {
  for (const seed of seeds(50, 200)) {
    const draw = seededRandom(seed);
    const model = new Model();
    let disk = new MemoryDisk();
    for (let run = 0; run < 5; run++) {
      try {
        runUntilCrash(disk, model, draw, `run ${run}`);
      } catch (error) {
        throw new Error(`seed ${seed}, run ${run}`, { cause: error });
      }
      const survives = [0, 0.5, 1][Math.floor(draw() * 3)] as number;
      disk = draw() < 0.25 ? disk.afterKill() : disk.afterCrash(() => draw() < survives);
    }
  }
});
