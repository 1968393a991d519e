import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, expect, test } from 'vitest';
import type { Finding } from '../simulator/src/explore/task.js';

const program = (name: string): string => fileURLToPath(new URL(`../simulator/dist/${name}.js`, import.meta.url));
const directory = mkdtempSync(join(tmpdir(), 'synod-explore-'));

afterAll(() => rmSync(directory, { recursive: true, force: true }));

test('npm run explore finds a planted bug, shrinks the schedule, and saves it for replay', () => {
  const args = ['--planted', 'vote-not-persisted', '--nodes', '3', '--minutes', '10', '--json', '--out', directory];
  const { status, stdout } = spawnSync(process.execPath, [program('explore/main'), ...args], { encoding: 'utf8' });
  expect(status).toBe(1);
  const { rule, schedule, before } = JSON.parse(stdout) as Finding;
  expect(schedule.steps.length).toBeLessThan(before);
  const { nodes, seed } = schedule;
  const saved = join(directory, `multi-paxos-${nodes}-${seed}`, 'schedule.json');
  const again = spawnSync(process.execPath, [program('main'), '--replay', saved, '--json'], { encoding: 'utf8' });
  expect(again.status).toBe(1);
  expect(JSON.parse(again.stdout)).toMatchObject({ verdict: 'violated', invariant: rule });
});

test('npm run explore exits with 2 on a usage error', () => {
  expect(spawnSync(process.execPath, [program('explore/main'), '--nodes', 'many']).status).toBe(2);
});
