import { VERSION } from '@synod/core';
import { expect, test } from 'vitest';
import { freePorts } from '../../support/machine.js';
import { called, runWith } from '../command.js';
import { threeNodes } from '../nodes.js';

test('the status has a line for each node and group', async () => {
  const { at, leader } = await threeNodes();
  const { exit, out } = await called('status', '--at', at());
  expect(exit).toBe(0);
  for (const node of ['a', 'b', 'c'])
    expect(out).toMatch(
      new RegExp(`^${node} +running +yes +${node === leader() ? '1 of 1' : '-'} .* ${VERSION.replaceAll(/[.+]/g, '\\$&')} `, 'm'),
    );
  expect(out).toMatch(new RegExp(`^counters +${leader()} +\\d+ +serves$`, 'm'));
});

test('one address is enough to see all members, and the output explains how to see more', async () => {
  const { at, leader } = await threeNodes();
  const { out } = await called('status', '--at', at('a'));
  expect(out).toMatch(/^b +not asked/m);
  expect(out).toContain('Only a responded. For the full status of b and c, pass all ports');
  const whole = JSON.parse((await called('--json', 'status', '--at', at('a'))).out);
  expect(whole).toMatchObject({ well: true, nodes: [{ name: 'a' }, { name: 'b' }, { name: 'c' }], groups: [{ leader: leader() }] });
});

test('a usage error exits with 2, and names the remedy', async () => {
  const wrong = await Promise.all(
    [['stats'], ['status', '--wach'], ['status', 'now'], ['why', '--watch'], ['status', '--at', '7300'], ['status', '--at']].map((args) =>
      called(...args),
    ),
  );
  expect(wrong.map(({ exit }) => exit)).toEqual([2, 2, 2, 2, 2, 2]);
  expect(wrong.map(({ errors }) => errors.trim())).toEqual([
    'synod: there is no command "stats"; the commands are init, status, why, transfer, members, upgrade, clocks, skip, repair, backup, restore, recover, record, log, sqlite, actors, kubernetes, secret, token. Did you mean "synod status"? "synod help" describes them',
    'synod: there is no option --wach; did you mean --watch? "synod --help" lists the options',
    'synod: unexpected argument "now"; usage: synod status [--watch]',
    'synod: "synod why" has no option --watch; it has --at, --json, --help',
    'synod: --at: "7300" is not an address; expected HOST:PORT, such as 127.0.0.1:7300, or several separated by commas',
    'synod: --at needs a value',
  ]);
});

test('help is a command, too, and a misspelt command gets a suggestion', async () => {
  const [all, one] = [await called('help'), await called('help', 'members')];
  expect([all, one]).toEqual([await called('--help'), await called('members', '--help')]);
  expect([all.exit, all.out, one.out]).toEqual([0, expect.stringContaining('synod help COMMAND'), expect.stringMatching(/^synod members/)]);
  for (const [word, meant] of [
    ['stauts', 'status'],
    ['member', 'members'],
    ['back-up', 'backup'],
    ['wyh', 'why'],
  ] as const)
    expect((await called(word)).errors).toContain(`Did you mean "synod ${meant}"?`);
  expect((await called('help', 'frobnicate')).errors).not.toContain('Did you mean');
});

test('all commands that query nodes accept the options in the general help', async () => {
  const { at } = await threeNodes();
  for (const command of ['status', 'why', 'members', 'clocks'])
    expect(await called(command, '--token', 'the-token-of-others', '--json', '--at', at())).toMatchObject({ exit: 0, errors: '' });
});

test('transfer finds the leader and moves leadership to another node', async () => {
  const { at, leader } = await threeNodes({ token: 'the-right-one' });
  const to = ['a', 'b', 'c'].find((id) => id !== leader()) as string;
  const call = (...more: string[]) => called('transfer', '--at', at(), '--to', to, ...more);
  expect(await call()).toMatchObject({ exit: 1, errors: expect.stringMatching(/requires a token: pass its token with --token/) });
  expect(await call('--token', 'the-right-one')).toEqual({ exit: 0, out: `${to} leads group counters now\n`, errors: '' });
  expect(await call('--token', 'the-right-one')).toEqual({ exit: 0, out: `${to} leads group counters already\n`, errors: '' });
  const other = ['a', 'b', 'c'].find((id) => id !== to) as string;
  const elsewhere = await called('transfer', '--at', at(other), '--token', 'the-right-one');
  expect([elsewhere.exit, elsewhere.out]).toEqual([0, `${other} is drained, and can be stopped\n`]);
  expect((await call('--group', 'orders')).errors).toContain('there is no group "orders"; the groups are counters');
});

test('transfer drains a node until it is named as a leader, and says that it can be stopped only if the others are a quorum', async () => {
  const { at, leader, node } = await threeNodes();
  const drained = leader();
  const [other, third] = ['a', 'b', 'c'].filter((id) => id !== drained) as [string, string];
  const drain = () => called('transfer', '--at', at(drained));
  expect(await drain()).toMatchObject({
    exit: 0,
    out: expect.stringMatching(/leads group counters now\n. is drained, and can be stopped\n$/),
  });
  await node(third).stop();
  expect(await drain()).toMatchObject({ exit: 1, errors: expect.stringContaining('must keep running: in group counters') });
  expect(node(drained).status().isDrained).toBe(true);
  await called('transfer', '--at', at(drained, other), '--to', drained);
  expect(node(drained).status().isDrained).toBeUndefined();
});

test.each([
  'backup /missing/shop.backup',
  'backup - --keep 1',
  'log /missing',
  'members add d --roles king',
  'members --quorums majority',
  'sqlite import /missing',
  'actors export --from /missing',
  'actors export --from /',
  'actors export --from package.json',
])('"synod %s" exits with 2, although no node responds', async (line) => {
  expect((await runWith({ SYNOD_AT: `127.0.0.1:${(await freePorts(1))[0]}` }, ...line.split(' '))).exit).toBe(2);
});

test('members are listed, and removed after confirmation', async () => {
  const { at } = await threeNodes();
  expect((await called('members', '--at', at())).out).toMatch(/^NODE +ANSWERS +AT +ROLES\na +yes +a +proposer, /);
  const asked = await called('members', 'remove', 'c', '--at', at());
  expect([asked.exit, asked.errors]).toEqual([
    2,
    expect.stringMatching(
      /^synod: c will no longer vote.* Then a and b vote, and both are needed: while either is down the cluster is unavailable\. Pass --yes/,
    ),
  ]);
  const changed = await called('members', 'change', 'c', '--roles', 'acceptor,learner,proposer', '--at', at());
  expect([changed.exit, changed.out.split('\n').at(-2)]).toEqual([0, 'done: c has these roles']);
  const unknown = await called('members', 'change', 'c', '--roles', 'king', '--yes', '--at', at());
  expect([unknown.exit, unknown.errors]).toEqual([2, expect.stringContaining('king')]);
  const setQuorums = (rule: string) => called('members', 'change', '--quorums', rule, '--yes', '--at', at());
  expect(await setQuorums('counts({phase1})')).toMatchObject({ exit: 2, errors: expect.stringContaining('as JSON') });
  expect(await setQuorums('counts({"phase1":1,"phase2":2})')).toMatchObject({ exit: 1, errors: expect.stringContaining('phase2 2') });
  expect(await setQuorums('majorty')).toMatchObject({ exit: 2, errors: expect.stringContaining('it knows majority') });
  expect(await setQuorums('majority')).toMatchObject({ exit: 0, out: expect.stringContaining('done: the cluster has these quorums') });
  const removed = await called('members', 'remove', 'c', '--yes', '--at', at());
  expect([removed.exit, removed.out.split('\n').at(-2)]).toEqual([0, 'done: c can be shut down, and its data deleted']);
  expect(removed.out).toMatch(/^Then a and b vote, and both are needed/);
  const silenced = await called('members', 'change', 'b', '--roles', 'learner,proposer', '--at', at('a'));
  expect([silenced.exit, silenced.errors]).toEqual([
    2,
    expect.stringContaining('Then a is the only voter: while it is down the cluster is unavailable'),
  ]);
  const stranger = await called('members', 'replace', 'x', '--yes', '--at', at('a'));
  expect([stranger.exit, stranger.errors]).toEqual([
    2,
    'synod: x is not a member; the members are a, b. Nothing was changed; "synod members add" adds new nodes\n',
  ]);
  expect(await called('members', 'remove', 'a', 'b', '--yes', '--at', at('a'))).toMatchObject({ exit: 1, out: '' });
});
