import { clock } from '@synod/core';
import { expect, test } from 'vitest';
import { CliError } from '../../../packages/operator/src/view/cli-error.js';
import { called, runInteractively } from '../command.js';
import { threeNodes } from '../nodes.js';

const HOUR = 3_600_000;

/** Three nodes whose clocks can be set together. */
const withClocks = async (token?: string) => {
  const clocks = { ahead: 0 };
  const nodes = await threeNodes({ ...(token !== undefined && { token }) }, { besides: () => [clock(() => Date.now() + clocks.ahead)] });
  return { ...nodes, clocks };
};

test('log time that is behind the clocks is shown, and resynchronized after confirmation', async () => {
  const { at, leader, node, clocks } = await withClocks('the-right-one');
  const call = (...more: string[]) => called('clocks', '--at', at(), ...more);
  expect((await call()).out).toBe(`GROUP     LEADER  LOG TIME\ncounters  ${leader()}       in sync\n`);
  expect(await call('resync')).toMatchObject({ exit: 0, out: 'log time is in sync in group counters\n' });
  clocks.ahead = HOUR;
  expect((await call()).out).toMatch(
    /counters +\w +(1 h|59 min \d+ s) behind the clocks\n\nIt catches up by itself, in about (8 h|7 h 59 min)\. .*"synod clocks resync"/,
  );

  const asked = await call('resync', '--token', 'the-right-one');
  expect([asked.exit, asked.errors]).toEqual([
    2,
    expect.stringMatching(
      /^synod: Everything in group counters that is due within the next (1 h|59 min \d+ s) of log time expires immediately: keys, deadlines of state machines, and locks under rules before version 3\. By the clocks of a, b and c it is \d{4}-\d\d-\d\d \d\d:\d\d:\d\d UTC; check that this is correct\. Pass --yes/,
    ),
  ]);
  const refused = await runInteractively(['clocks', 'resync', '--at', at()], () => Promise.reject(new CliError(1, 'nothing was changed')));
  expect([refused.exit, refused.errors]).toEqual([1, 'synod: nothing was changed\n']);
  expect(node(leader()).status().groups.counters?.logTimeAhead).toBeLessThan(-HOUR + 60_000);

  expect((await call('resync', '--yes')).errors).toMatch(/requires a token: pass its token with --token/);
  const set = await call('resync', '--yes', '--token', 'the-right-one');
  expect([set.exit, set.out]).toEqual([
    0,
    expect.stringMatching(/^group counters: log time advanced by (1 h|59 min \d+ s), and is now in sync\n$/),
  ]);
  expect(JSON.parse((await call('--json')).out)).toEqual({
    groups: [{ group: 'counters', leader: leader(), behind: 0 }],
    clocks: { a: 0, b: 0, c: 0 },
  });

  clocks.ahead = 0;
  expect((await call()).out).toMatch(
    /counters +\w +(1 h|59 min \d+ s) ahead of the clocks\n\nWhere it is ahead, it runs more slowly until the clocks have caught up, in about (8 h|7 h 59 min)/,
  );
});

test('the leader must be among the queried nodes, and unknown actions and groups are refused', async () => {
  const { at, leader, clocks } = await withClocks();
  clocks.ahead = HOUR;
  const other = ['a', 'b', 'c'].find((id) => id !== leader()) as string;
  const elsewhere = ['--at', at(other)];
  expect((await called('clocks', ...elsewhere)).out).toContain(`unknown: add the port of ${leader()} to --at`);
  expect(await called('clocks', 'resync', '--yes', ...elsewhere)).toMatchObject({
    exit: 1,
    errors: expect.stringContaining(`add the port of ${leader()} to --at`),
  });
  expect((await called('clocks', 'rsync', '--at', at())).errors).toContain('unknown action "rsync"; use "resync"');
  expect((await called('clocks', '--group', 'orders', '--at', at())).errors).toContain('there is no group "orders"');
  const json = await called('clocks', 'resync', '--yes', '--json', '--group', 'counters', '--at', at());
  expect(JSON.parse(json.out)).toEqual({ forward: { counters: expect.closeTo(HOUR, -4) } });
});
