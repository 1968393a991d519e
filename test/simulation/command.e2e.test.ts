import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { readRecording, recordingOf } from '@synod/playground/saved';
import { afterAll, describe, expect, test } from 'vitest';
import { MUTANTS } from '../simulator/src/mutants/index.js';
import { PROTOCOLS } from '../simulator/src/protocols.js';
import { Simulations } from '../simulator/src/simulations.js';
import { byTier } from '../support/tier.js';

const program = (name: string): string => fileURLToPath(new URL(`../simulator/dist/${name}.js`, import.meta.url));
const directory = mkdtempSync(join(tmpdir(), 'synod-simulate-'));

afterAll(() => rmSync(directory, { recursive: true, force: true }));

const simulate = (...args: string[]) => run('main', args);

const run = (name: string, args: readonly string[]) => {
  const { status, stdout, stderr } = spawnSync(process.execPath, [program(name), ...args, '--out', directory], {
    encoding: 'utf8',
    maxBuffer: 1 << 28,
  });
  return { status, stdout, stderr, last: stdout.trimEnd().split('\n').at(-1) as string };
};

const protocols = ['multi-paxos', 'multi-paxos-apart', 'multi-paxos-store'];

describe('npm run simulate', () => {
  const sizes = byTier([1, 3], [1, 2, 3, 4, 5, 7]);
  const load = byTier(['--duration', '1', '--clients', '2'], ['--duration', '3']);
  const historiesFrom = (seed: string) =>
    simulate('--nodes', sizes.join(), '--runs', String(sizes.length), '--seed', seed, ...load, '--json');
  const { status, last } = historiesFrom('11');

  test('passes on several cluster sizes, exits with 0, and prints the totals as its last line', () => {
    expect(status).toBe(0);
    expect(JSON.parse(last)).toMatchObject({
      runs: sizes.length,
      violations: 0,
      undecided: 0,
      events: expect.any(Number),
      commits: expect.any(Number),
      faults: expect.any(Object),
      seconds: expect.any(Number),
    });
    expect(JSON.parse(last).commits).toBeGreaterThan(100);
  });

  test('produces the same histories in another process, and other histories from another seed', () => {
    const hashIn = (totals: string): string => JSON.parse(totals).hash;
    expect(hashIn(historiesFrom('11').last)).toBe(hashIn(last));
    expect(hashIn(historiesFrom('13').last)).not.toBe(hashIn(last));
  });

  test('lists protocols, invariants, faults and mutants', () => {
    const { status, stdout } = simulate('--list');
    expect(status).toBe(0);
    for (const name of [...protocols, 'Agreement', 'EventualProgress', 'NoFailure', 'partition', 'accept-below-promise'])
      expect(stdout).toContain(name);
    for (const { name, breaks } of MUTANTS) expect(stdout).toContain(`${name.padEnd(40)} ${breaks}`);
  });

  test.each([
    [['--nodes', 'three'], '--nodes: found "three"; expected a whole number from 1 to 26'],
    [['--protocol', 'raft'], `--protocol: found "raft"; allowed are ${Object.keys(PROTOCOLS).join(', ')}`],
    [['--faults', 'network,rain'], '--faults: found "rain"; allowed are network, disk, process, client with commas between, all or none'],
    [['--mutant', 'none-such'], '--mutant: found "none-such"; --list shows the allowed names'],
    [['--minutes', '1'], '--minutes: needs --liveness'],
    [['--liveness', '--nodes', '5'], '--nodes: does not apply to --liveness'],
    [['--liveness', '--set', '{"condition":"rain"}'], '--set: liveness: condition is "rain". Use one of: none, dead'],
    [['--speed', '9'], '--speed: no such option'],
    [['--replay', join(directory, 'nothing.json')], 'could not be read as JSON'],
  ])('with %j exits with 2, and names the allowed values', (args, message) => {
    const { status, stderr } = simulate(...args);
    expect(status).toBe(2);
    expect(stderr).toContain(message);
  });
});

describe('a violation', () => {
  // The first of these seeds catches the mutant, and needs a fault to do so.
  const violated = simulate('--mutant', 'vote-not-persisted', '--runs', '50', '--duration', '3', '--seed', '20');
  const saved = (name: string): string => readFileSync(join(directory, `multi-paxos-3-${seed}`, name), 'utf8');
  const seed = /--seed (\d+)/.exec(violated.stderr)?.[1];

  test('exits with 1, and prints the invariant, the seed, and the command that reproduces it', () => {
    expect(violated.status).toBe(1);
    expect(violated.stderr).toMatch(/VIOLATION {2}\w+ does not hold: .* \(seed \d+, at [\d.]+ ms\)/);
    expect(violated.stderr).toMatch(/replay: +npm run simulate -- .*--seed \d+ --runs 1 .*--mutant vote-not-persisted/);
    expect(violated.stderr).toMatch(/shrunk: +\d+ faults to \d+, /);
  });

  test('is saved: the schedule, the transcript, the trace and the history', () => {
    expect(JSON.parse(saved('schedule.json'))).toMatchObject({ protocol: 'multi-paxos', nodes: 3, seed: Number(seed) });
    expect(saved('transcript.txt').length).toBeGreaterThan(100);
    for (const file of ['trace.jsonl', 'history.jsonl'])
      for (const line of saved(file).trimEnd().split('\n')) expect(JSON.parse(line)).toBeTypeOf('object');
  });

  test('is recorded for the playground, with the state at the time of the violation', async () => {
    const file = join(directory, `multi-paxos-3-${seed}`, 'playground.json.gz');
    expect(violated.stderr).toContain(`look at it: npm run playground, and drop ${file} on the page`);
    const saved = await readRecording(new Blob([readFileSync(file)]));
    expect(saved).toMatchObject({ protocol: 'multi-paxos', seed: Number(seed), nodes: ['a', 'b', 'c', 'outside'] });
    const [, node = '', slot = ''] = /: (\w) reported a vote in slot (\d+) .*without it/.exec(saved.violation ?? '') ?? [];
    const recording = recordingOf(saved);
    expect(recording.violation).toBe(saved.violation);
    const voteOf = (time: number) =>
      recording
        .at(time)
        .nodes.find((view) => view.node === node)
        ?.cells.find(({ at }) => at === slot)?.vote;
    // The node voted in this slot before the crash, and has lost the vote at the end.
    const crash = saved.lines.findLast(({ text }) => text.includes(`${node}           CRASH`))?.at ?? 0;
    expect(voteOf(crash - 0.001)).toBeDefined();
    expect(voteOf(saved.to)).toBeUndefined();
  });

  test('is reported with the selected fault kinds, even if it cannot be saved', () => {
    writeFileSync(join(directory, 'file'), '');
    const { status, stdout, stderr } = spawnSync(
      process.execPath,
      [
        program('main'),
        '--mutant',
        'vote-not-persisted',
        '--seed',
        '2',
        ...byTier(['--duration', '1', '--clients', '1'], ['--duration', '2']),
        '--faults',
        'process',
        '--out',
        join(directory, 'file', 'below'),
      ],
      { encoding: 'utf8' },
    );
    expect(status).toBe(1);
    expect(stderr).toMatch(/replay: +npm run simulate -- .*--faults process --mutant vote-not-persisted/);
    expect(stderr).toMatch(/NOT SAVED: .*; --out names another directory/);
    expect(stdout).toContain('1 history: 1 violation, ');
  });

  test('recurs when its schedule is replayed with the mutant, and not without it', () => {
    const file = join(directory, `multi-paxos-3-${seed}`, 'schedule.json');
    const again = simulate('--replay', file);
    expect(again.status).toBe(1);
    const what = /VIOLATION {2}(\w+)/.exec(violated.stderr)?.[1];
    expect(again.stderr).toContain(`"invariant":"${what}"`);
    expect(again.stderr).toContain(`look at it: npm run playground, and drop ${join(directory, 'playground.json.gz')} on the page`);
    const { mutant, ...healthy } = JSON.parse(readFileSync(file, 'utf8'));
    expect(mutant).toBe('vote-not-persisted');
    writeFileSync(file, JSON.stringify(healthy));
    expect(simulate('--replay', file).status).toBe(0);
    for (const [wrong, message] of [
      [{ plan: [{ number: 0, fault: 'rain', at: 1, lasts: 1 }] }, '--replay: found the fault "rain"; allowed are partition, '],
      [{ nodes: 27 }, 'holds no history'],
    ] as const) {
      writeFileSync(file, JSON.stringify({ ...healthy, ...wrong }));
      const { status, stderr } = simulate('--replay', file);
      expect(status).toBe(2);
      expect(stderr).toContain(message);
    }
  });
});

test('stopping the simulations kills the running process without reporting a failure, and starts no further one', async () => {
  const simulations = new Simulations();
  const running = simulations.run(['--runs', '1000000']);
  simulations.stop();
  const nothing = { output: '', failed: false };
  expect(await running).toEqual(nothing);
  expect(await simulations.run(['--list'])).toEqual(nothing);
});
