import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { clock } from '@synod/core';
import { expect, onTestFinished, test } from 'vitest';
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

test('a leader of an older version is detected by its status or by a missing route', async () => {
  const { at, leader } = await threeNodes();
  const older = async (change: (status: { groups: Record<string, Record<string, unknown>> }) => void): Promise<string> => {
    const server = createServer(async (request, response) => {
      if (request.url !== '/status') return void response.writeHead(404).end('there is no /clocks; there are /livez, /status\n');
      const status = await (await fetch(`http://${at(leader())}/status`)).json();
      change(status);
      response.end(JSON.stringify(status));
    });
    onTestFinished(() => void server.close());
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    return `127.0.0.1:${(server.address() as AddressInfo).port}`;
  };
  const silent = await older(({ groups }) => delete groups.counters?.logTimeAhead);
  const without = await older(({ groups }) => Object.assign(groups.counters ?? {}, { logTimeAhead: -HOUR }));
  expect((await called('clocks', '--at', silent)).out).toContain(`unknown: ${leader()} runs an older version`);
  for (const place of [silent, without])
    expect(await called('clocks', 'resync', '--yes', '--at', place)).toEqual({
      exit: 1,
      out: '',
      errors: `synod: ${leader()}, which leads group counters, runs an older version that does not support this: install this version there, or move leadership to a node that runs it ("synod transfer --to NODE")\n`,
    });
});
