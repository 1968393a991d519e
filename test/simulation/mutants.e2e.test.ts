import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { MUTANTS } from '../simulator/src/mutants/index.js';
import { sendHunter } from '../simulator/src/mutation-process.js';
import { replacementsOf } from '../simulator/src/replacement.js';
import { huntFor, named, SETTING } from './hunts.js';

/** Where a simulation breaks, however little happens before. */
const SHORT = { duration: 1000 };

describe('the mutants', () => {
  test('have names of their own, in words with hyphens', () => {
    const names = MUTANTS.map(({ name }) => name);
    expect(new Set(names).size).toBe(names.length);
    for (const name of names) expect(name).toMatch(/^[a-z0-9]+(-[a-z0-9]+)+$/);
  });

  test.each(MUTANTS)('$name replaces something that stands in the compiled code once', (mutant) => {
    expect(replacementsOf(mutant)[0]?.find).not.toBe(mutant.replace);
  });

  test('are all listed', () => {
    const program = fileURLToPath(new URL('../simulator/dist/main.js', import.meta.url));
    const { stdout } = spawnSync(process.execPath, [program, '--list'], { encoding: 'utf8' });
    for (const { name, breaks } of MUTANTS) expect(stdout).toContain(`${name.padEnd(40)} ${breaks}`);
  });
});

describe('a hunt', () => {
  const clients = 'packages/core/src/simulation/clients.ts';
  const begins = { name: 'a-bug', file: clients, find: 'this.#running = false;', breaks: 'the simulation itself' };

  // Some parts' own, from a seed at which it shows at once or nearly so; npm run test:long hunts one of each other part. All of them:
  // npm run simulate -- --mutant all
  test.concurrent.each([
    ['vote-not-persisted', 1],
    ['fast-majority-chooses', 1],
  ] as const)('catches %s by an invariant', async (name, seed) => {
    expect(await huntFor(named(name), 20, { seed })).toMatchObject({ by: expect.stringMatching(/^[A-Z]/) });
  });

  test.concurrent('catches synod-late-promise in histories of its protocol', async () => {
    const setting = { ...SETTING, protocol: 'synod', runs: 20, seed: 1, mutant: named('synod-late-promise') };
    expect(await sendHunter(setting)).toMatchObject({ by: expect.stringMatching(/^[A-Z]/) });
  });

  test.concurrent('is made with the faults and the clients that it is told', async () => {
    const mutant = named('vote-not-persisted');
    // With all faults it shows in this history.
    expect(await sendHunter({ ...SETTING, kinds: [], runs: 1, mutant })).toEqual({ runs: 1 });
    const unlessTwo = { ...begins, find: 'i < options.clients', replace: 'i < options.clients && (options.clients === 2 || no.bug)' };
    expect(await sendHunter({ ...SETTING, ...SHORT, clients: 2, runs: 1, mutant: unlessTwo })).toEqual({ runs: 1 });
    expect(await sendHunter({ ...SETTING, ...SHORT, runs: 1, mutant: unlessTwo })).toMatchObject({ by: 'threw' });
  });

  test.concurrent('catches nothing where there is no bug', async () => {
    expect(await sendHunter({ ...SETTING, runs: 1 })).toEqual({ runs: 1 });
  });

  test.concurrent('that finds no end in real time says so', async () => {
    expect(await huntFor({ ...begins, replace: 'for (;;);' }, 5, SHORT, 2000)).toMatchObject({ by: 'hung' });
  });

  test.concurrent('that finds no end in virtual time says so', async () => {
    const again = 'this.#running = false; const again = () => this.world.scheduler.schedule(again, 0); again();';
    expect(await huntFor({ ...begins, replace: again }, 5, SHORT)).toMatchObject({ by: 'undecided', runs: 1 });
  });

  test.concurrent('tells what broke the simulation', async () => {
    expect(await huntFor({ ...begins, replace: "throw new Error('a bug');" }, 5, SHORT)).toMatchObject({ by: 'threw', runs: 1 });
  });

  test.concurrent('tells what was rejected where nobody hears it', async () => {
    const rejects = "this.#running = false; Promise.reject(new Error('a bug'));";
    expect(await huntFor({ ...begins, replace: rejects }, 5, SHORT)).toMatchObject({ by: 'threw', runs: 1 });
  });

  test.concurrent('tells that the process died', async () => {
    expect(await huntFor({ ...begins, replace: 'process.abort();' }, 5, SHORT)).toMatchObject({ by: 'died', runs: 1 });
  });
});
