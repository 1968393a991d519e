import {
  colocated,
  type Group,
  group,
  logger,
  MemoryNetwork,
  memoryStorage,
  memoryTransport,
  multiPaxos,
  type RunningNode,
  replicated,
  type StateMachine,
  silentLogger,
  startNode,
  state,
  stateMachine,
} from '@synod/core';
import type { ContainerModule } from 'inversify';
import { firstValueFrom } from 'rxjs';
import { expect, onTestFinished, test } from 'vitest';

type Claim = { readonly kind: string; readonly tenant: string; readonly owner: string };

/** `rule` applies a command to the owners and returns its result. */
const ledger = (rule: (owners: Record<string, string>, command: Claim) => unknown) =>
  group(
    'ledger',
    multiPaxos(),
    state({
      initial: { owners: {} as Record<string, string> },
      apply: (value, command: Claim) => rule(value.owners, command),
      query: (value, tenant: string) => value.owners[tenant] ?? null,
    }),
  );

const deployed = async (...programs: readonly ContainerModule[]) => {
  const network = new MemoryNetwork();
  const said: string[] = [];
  const say = (message: string): void => void said.push(message);
  const ids = programs.map((_, i) => 'abcde'[i] as string);
  const nodes = await Promise.all(
    programs.map((program, i) =>
      startNode(
        { self: ids[i] as string, cluster: colocated(ids) },
        memoryTransport(network),
        memoryStorage(),
        program as Group<unknown>,
        logger({ ...silentLogger, warn: say, error: say }),
      ),
    ),
  );
  onTestFinished(async () => void (await Promise.all(nodes.map((node) => node.stop()))));
  return { nodes, said };
};

const submit = (node: RunningNode | undefined, program: ReturnType<typeof ledger>, kind: string) =>
  (node as RunningNode).of(program).submit({ kind, tenant: 't', owner: 'ada' });

const claimOrRelease = (owners: Record<string, string>, { kind, tenant, owner }: Claim) => {
  if (kind === 'claim') owners[tenant] = owner;
  else delete owners[tenant];
  return kind;
};

test('a node whose state diverges while its results match stops, and the others keep running', async () => {
  const old = ledger(claimOrRelease);
  // This program has one more command, but no new version.
  const now = ledger((owners, command) => {
    if (command.kind === 'transfer') owners[command.tenant] = command.owner;
    else claimOrRelease(owners, command);
    return command.kind;
  });
  const { nodes } = await deployed(old, old, now);
  const failure = firstValueFrom((nodes[2] as RunningNode).failure$);
  await submit(nodes[2], now, 'transfer');
  await expect(failure).resolves.toMatchObject({
    code: 'ANSWERED_ALONE',
    message: expect.stringMatching(/diverged from a and b at .* and is stopping.*needs a new state machine version/),
  });
  expect(await submit(nodes[0], old, 'claim')).toBe('claim');
  const alone = () => nodes[0]?.status().groups.ledger?.alone;
  await expect.poll(alone, { timeout: 60_000 }).toEqual({ c: expect.stringMatching(/^slots? \d/) });
});

test('a node whose results alone differ keeps running, and the slot and the command are logged', async () => {
  const old = ledger(claimOrRelease);
  const now = ledger((owners, command) => `${claimOrRelease(owners, command)}ed`);
  const { nodes, said } = await deployed(now, old, old);
  await submit(nodes[1], old, 'claim');
  await expect
    .poll(() => said.join('\n'), { timeout: 60_000 })
    .toMatch(/different results in slot \d+ .*kind: "claim", tenant: "t".*has the same state/);
  expect(await submit(nodes[0], now, 'release')).toMatch(/^release/);
  expect(nodes.map((node) => node.status().state)).toEqual(['running', 'running', 'running']);
});

test('replicas without a matching majority keep running, and log why they differ', async () => {
  const chance = ledger((owners, { tenant }) => (owners[tenant] = String(Math.random())));
  const { nodes, said } = await deployed(chance, chance, chance);
  await submit(nodes[0], chance, 'claim');
  await expect
    .poll(() => said.join('\n'), { timeout: 60_000 })
    .toMatch(/a, b, c all diverged from each other at slot \d+ .*, first at value\.owners\.t: .*randomness/);
  expect(nodes.map((node) => node.status().state)).toEqual(['running', 'running', 'running']);
});

/**
 * A program for one node, with `size` initial scores. A query cannot change the value that it is given, so `best` sorts the scores that a command
 * has leaked. That is possible up to format 7.
 */
const scoreboard = (size: number, stamp: (points: number) => unknown = () => 'added', format = 7) => {
  let leaked: { points: number }[] = [];
  return replicated({
    protocol: multiPaxos({ format }),
    initial: { scores: Array.from({ length: size }, (_, i) => ({ who: `player ${i}`, points: i })), added: 0 },
    commands: {
      add: (value, points: number) => {
        value.added += points;
        leaked = value.scores;
        return stamp(points);
      },
      first: (value) => value.scores[0]?.who,
    },
    queries: {
      best: () => void leaked.sort((a, b) => b.points - a.points),
      added: (value) => value.added,
    },
  });
};
type Scoreboard = ReturnType<typeof scoreboard>;

const scoreboards = async (...settings: Parameters<typeof scoreboard>) => {
  const programs = [scoreboard(...settings), scoreboard(...settings), scoreboard(...settings)];
  const { nodes, said } = await deployed(...programs);
  const at = (i: number) => (nodes[i] as RunningNode).of(programs[i] as Scoreboard);
  return { nodes, said, at };
};

const HERE = { consistency: 'sequential' } as const;

const sortAt = async (board: ReturnType<Awaited<ReturnType<typeof scoreboards>>['at']>): Promise<void> => {
  await board.add(1);
  await board.added(undefined, HERE);
  await board.best(undefined, HERE);
};

test.each([
  ['small enough for a digest', 500, undefined],
  ['too large for a digest', 5000, undefined],
  ['in a log of format 6', 500, 6],
])('a node whose state was changed by a query stops, and reports it, if the state is %s', async (_, size, format) => {
  const { nodes, at } = await scoreboards(size, undefined, format);
  const failure = firstValueFrom((nodes[2] as RunningNode).failure$);
  await sortAt(at(2));
  await at(0).first();
  // A periodic comparison may find the difference one slot before that command does.
  const last = size - 1;
  await expect(failure).resolves.toMatchObject({
    code: 'ANSWERED_ALONE',
    message: expect.stringMatching(
      new RegExp(
        `first at value\\.scores\\[0\\]\\.who: it is "player ${last}" here, and "player 0" at [ab]\\. No command caused this.*query.*\\(the last queries here were best, added\\)`,
      ),
    ),
  });
  expect(await at(0).first()).toBe('player 0');
});

test('if queries have changed most nodes, the last one stops, and reports that its own state may be the right one', async () => {
  const { nodes, at } = await scoreboards(500);
  const failure = firstValueFrom((nodes[2] as RunningNode).failure$);
  await sortAt(at(0));
  await sortAt(at(1));
  await at(2).first();
  await expect(failure).resolves.toMatchObject({
    code: 'ANSWERED_ALONE',
    message: expect.stringMatching(
      /who: it is "player 0" here, and "player 499" at [ab]\. Replaying the latest commands here reproduces this node's state, .*the state of a and b was modified, most often by a query.*keep its data/,
    ),
  });
});

/** Differing results start a comparison of the states. The command of `sortAt` must not, or the comparison would race with the sort. */
const randomAboveOne = (points: number): unknown => (points > 1 ? Math.random() : 'added');

test('if results never match, the node whose state differs from the majority is still found', async () => {
  const { nodes, at } = await scoreboards(5000, randomAboveOne);
  const failure = firstValueFrom((nodes[2] as RunningNode).failure$);
  await sortAt(at(2));
  await at(0).add(2);
  await expect(failure).resolves.toMatchObject({ code: 'ANSWERED_ALONE', message: expect.stringContaining('No command caused this') });
  expect(nodes.slice(0, 2).map((node) => node.status().state)).toEqual(['running', 'running']);
});

test('if results never match in a log of an older format, no node stops: other versions may have digested only part of their state', async () => {
  const { nodes, said, at } = await scoreboards(5000, randomAboveOne, 6);
  await sortAt(at(2));
  await at(0).add(2);
  await expect.poll(() => said.length, { timeout: 60_000 }).toBe(3);
  expect(said.join('\n')).toContain('a, b, c all diverged');
  expect(nodes.map((node) => node.status().state)).toEqual(['running', 'running', 'running']);
});

test('for a state machine that is not a value, the error lists the usual causes', async () => {
  class Counter implements StateMachine<number, number, string, number> {
    #total = 0;
    apply = (amount: number): number => (this.#total += amount);
    query = (): number => this.#total++;
    snapshot = () => [Uint8Array.of(this.#total)];
    restore([piece]: Iterable<Uint8Array>): void {
      this.#total = piece?.[0] ?? 0;
    }
  }
  const counter = group(
    'counter',
    multiPaxos(),
    stateMachine(() => new Counter()),
  );
  const { nodes } = await deployed(counter, counter, counter);
  const failure = firstValueFrom((nodes[2] as RunningNode).failure$);
  await nodes[2]?.of(counter).submit(1);
  await nodes[2]?.of(counter).query('total', HERE);
  await nodes[0]?.of(counter).submit(1);
  await expect(failure).resolves.toMatchObject({
    code: 'ANSWERED_ALONE',
    message: expect.stringMatching(
      /diverged from .* at slot \d+ \(1\) .*usual causes are: .*a query that modifies the state.*were total\)/,
    ),
  });
});

test('a clock that affects only results stops no node, and each node warns once', async () => {
  const program = scoreboard(5000, Math.random, 8);
  const { nodes, said } = await deployed(program, program, program);
  for (let i = 0; i < 3; i++) await nodes[i]?.of(program).add(1);
  await expect.poll(() => said.length, { timeout: 60_000 }).toBe(3);
  for (let i = 0; i < 3; i++) await nodes[i]?.of(program).add(1);
  expect(said.join('\n')).toMatch(/a, b, c returned different results in slot \d+ .*"add".* has the same state/);
  expect(nodes.map((node) => node.status().state)).toEqual(['running', 'running', 'running']);
});

test('a node whose "apply" puts a clock into the state stops, and names that', async () => {
  const right = ledger(claimOrRelease);
  const clock = ledger((owners, command) => {
    claimOrRelease(owners, command);
    if (command.kind === 'claim') owners[command.tenant] = new Date().toISOString();
    return command.kind;
  });
  const { nodes } = await deployed(right, right, clock);
  const failure = firstValueFrom((nodes[2] as RunningNode).failure$);
  await submit(nodes[0], right, 'claim');
  await expect(failure).resolves.toMatchObject({
    message: expect.stringMatching(
      /kind: "claim".*value\.owners\.t: it is "20.*" here, and "ada" at [ab]\. .*a different outcome each time: "apply" uses a clock/,
    ),
  });
});
