import { group, multiPaxos, type Part, type RunningNode, replicated, type StateMachine, state, stateMachine } from '@synod/core';
import { expect, test } from 'vitest';
import { showDataInMessages } from '../../../support/show-data.js';
import { VirtualCluster } from '../../../support/virtual-cluster.js';

/** A reference that is taken outside a command escapes the seeded generator. */
const { random: realRandom } = Math;

showDataInMessages();

/** Long enough for the replicas to compare their states. */
const COMPARISON_MS = 10_000;

/** In format 11 every replica runs the commands. Replicas that do not confirm their writes compare them afterwards. */
const unconfirmed = multiPaxos({ format: 11, confirm: false });

type Claim = { readonly kind: string; readonly tenant: string; readonly owner: string };

/** `rule` applies a command to the owners and returns its result. */
const ledger = (rule: (owners: Record<string, string>, command: Claim) => unknown) =>
  group(
    'ledger',
    unconfirmed,
    state({
      initial: { owners: {} as Record<string, string> },
      apply: (value, command: Claim) => rule(value.owners, command),
      read: (value, tenant: string) => value.owners[tenant] ?? null,
    }),
  );

/** Starts nodes a, b and c, each with its own program. */
const deployed = async (...programs: readonly Part[]) => {
  const cluster = new VirtualCluster({ mayFail: true }).autoAdvance();
  const nodes = await Promise.all(cluster.topology.nodes.map((id, i) => cluster.startAsync(id, { parts: programs.slice(i, i + 1) })));
  return { cluster, nodes };
};

/** Waits until a node has replaced its state, and returns its report of the difference. */
const repairReport = async (cluster: VirtualCluster): Promise<string | undefined> => {
  await cluster.until(() => isRepaired(cluster));
  return cluster.log.find((line) => line.includes('sets its state aside'));
};

const isRepaired = ({ log }: VirtualCluster): boolean => log.some((line) => line.includes('has replaced its state'));

const submit = (node: RunningNode | undefined, program: ReturnType<typeof ledger>, kind: string) =>
  (node as RunningNode).of(program).submit({ kind, tenant: 't', owner: 'ada' });

const claimOrRelease = (owners: Record<string, string>, { kind, tenant, owner }: Claim) => {
  if (kind === 'claim') owners[tenant] = owner;
  else delete owners[tenant];
  return kind;
};

test('a node whose state diverges while its results match is repaired, and the others keep running', async () => {
  const old = ledger(claimOrRelease);
  // This program has one more command, but no new version.
  const now = ledger((owners, command) => {
    if (command.kind === 'transfer') owners[command.tenant] = command.owner;
    else claimOrRelease(owners, command);
    return command.kind;
  });
  const { nodes, cluster } = await deployed(old, old, now);
  await submit(nodes[2], now, 'transfer');
  expect(await repairReport(cluster)).toEqual(
    expect.stringMatching(/differently from a and b. The states differ first at value.owners.t: it is "ada" here, and nothing at a/),
  );
  expect(await submit(nodes[0], old, 'claim')).toBe('claim');
  await cluster.sleep(COMPARISON_MS);
  expect(cluster.failures).toEqual([]);
});

test('a node that differs only in its results keeps running, and the slot and the command are logged', async () => {
  const old = ledger(claimOrRelease);
  const now = ledger((owners, command) => `${claimOrRelease(owners, command)}ed`);
  const { nodes, cluster } = await deployed(now, old, old);
  await submit(nodes[1], old, 'claim');
  await cluster.sleep(COMPARISON_MS);
  expect(cluster.log.join('\n')).toMatch(/different results in slot \d+ .*kind: "claim", tenant: "t".*has the same state/);
  expect(await submit(nodes[0], now, 'release')).toMatch(/^release/);
  expect(nodes.map((node) => node.status().state)).toEqual(['running', 'running', 'running']);
});

test('replicas without a matching majority keep running, and log why they differ', async () => {
  const random = ledger((owners, { tenant }) => (owners[tenant] = String(realRandom())));
  const { nodes, cluster } = await deployed(random, random, random);
  await submit(nodes[0], random, 'claim');
  await cluster.sleep(COMPARISON_MS);
  expect(cluster.log.join('\n')).toMatch(/a, b, c all diverged from each other at slot \d+ .*randomness/);
  expect(nodes.map((node) => node.status().state)).toEqual(['running', 'running', 'running']);
});

const HERE = { consistency: 'sequential' } as const;

test('a state machine that is not a value is repaired too', async () => {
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
  const { nodes, cluster } = await deployed(counter, counter, counter);
  await nodes[2]?.of(counter).submit(1);
  await nodes[2]?.of(counter).query('total', HERE);
  await nodes[0]?.of(counter).submit(1);
  expect(await repairReport(cluster)).toEqual(
    expect.stringMatching(/executed slot \d+ \(1\) differently from a and b. The states differ in their hash/),
  );
});

test('a clock that affects only results stops no node, and each node warns once', async () => {
  const program = replicated({
    protocol: unconfirmed,
    initial: { added: 0 },
    commands: {
      add: (value, points: number) => {
        value.added += points;
        return realRandom();
      },
    },
  });
  const { nodes, cluster } = await deployed(program, program, program);
  for (let i = 0; i < 3; i++) await nodes[i]?.of(program).add(1);
  await cluster.sleep(COMPARISON_MS);
  expect(cluster.log).toHaveLength(3);
  for (let i = 0; i < 3; i++) await nodes[i]?.of(program).add(1);
  await cluster.sleep(COMPARISON_MS);
  expect(cluster.log).toHaveLength(3);
  expect(cluster.log.join('\n')).toMatch(/a, b(, c)? returned different results in slot \d+ .*"add".* has the same state/);
  expect(nodes.map((node) => node.status().state)).toEqual(['running', 'running', 'running']);
});

/** A value of more than 1 MiB, with equal orders. */
const orders = (pay: (all: { paid: boolean }[], id: number) => unknown) =>
  replicated({
    protocol: unconfirmed,
    initial: { ballast: 'x'.repeat(2 << 20), all: [{ paid: false }, { paid: false }] },
    commands: { pay: ({ all }, id: number) => pay(all, id) },
    reads: {},
  });
const markPaid = (all: { paid: boolean }[], id: number): void => void Object.assign(all[id] as object, { paid: true });

test.each<[string, Parameters<typeof orders>[0], boolean]>([
  ['makes the same write to another object', (all, id) => markPaid(all, 1 - id), true],
  ['reaches the same state by other writes', (all, id) => void all.splice(id, 1, { paid: true }), false],
  ['returns another result', (all, id) => markPaid(all, id) ?? 'paid', false],
])('with a large value, a node that %s is noticed, and its state decides whether it is repaired', async (_, changed, expected) => {
  const right = orders(markPaid);
  const { nodes, cluster } = await deployed(right, right, orders(changed));
  await nodes[0]?.of(right).pay(0);
  await cluster.sleep(COMPARISON_MS);
  expect(cluster.log.join('\n')).toContain('c diverged from a and b');
  expect(isRepaired(cluster)).toBe(expected);
});

test.each([
  ['a missing write', true, (all: { paid: boolean }[]) => all],
  ['another harmless one', false, (all: { paid: boolean }[]) => all[1]?.paid || all.splice(1, 1, { paid: true })],
])('after a harmless difference in writes, %s is examined after the cooldown: repaired is %s', async (_, expected, second) => {
  const right = orders(markPaid);
  const changed = orders((all, id) => void (id === 0 ? all.splice(0, 1, { paid: true }) : second(all)));
  const { nodes, cluster } = await deployed(right, right, changed);
  for (const id of [0, 1]) {
    await nodes[0]?.of(right).pay(id);
    await cluster.sleep(COMPARISON_MS);
  }
  await cluster.sleep(600_000);
  // This command writes nothing on any node. It wakes the idle group.
  await nodes[0]?.of(right).pay(1);
  await cluster.sleep(COMPARISON_MS);
  expect(isRepaired(cluster)).toBe(expected);
});

test('a node that executes a slot wrongly after a restart is repaired, although it never received the digests of that slot', async () => {
  const right = orders(markPaid);
  const { nodes, cluster } = await deployed(right, right, right);
  await cluster.sleep(COMPARISON_MS);
  cluster.crash('c');
  await cluster.sleep(COMPARISON_MS);
  await nodes[0]?.of(right).pay(0);
  await cluster.sleep(COMPARISON_MS);
  await cluster.startAsync('c', { parts: [orders((all, id) => markPaid(all, 1 - id))] });
  await cluster.sleep(12 * COMPARISON_MS);
  expect(isRepaired(cluster)).toBe(true);
});

test('a difference in writes that a cooldown hides is found although its node restarts meanwhile', async () => {
  const right = orders(markPaid);
  const changed = orders((all, id) => void (id === 0 && all.splice(0, 1, { paid: true })));
  const { nodes, cluster } = await deployed(right, right, changed);
  for (const id of [0, 1]) {
    await nodes[0]?.of(right).pay(id);
    await cluster.sleep(COMPARISON_MS);
  }
  await nodes[2]?.stop();
  cluster.crash('c');
  await cluster.startAsync('c', { parts: [changed] });
  await cluster.sleep(1_200_000);
  expect(isRepaired(cluster)).toBe(true);
});

test('a custom state machine whose results differ on one node keeps running if its snapshots match', async () => {
  const counter = (label: string) => {
    const create = (): StateMachine<number, string> => {
      let total = 0;
      return {
        apply: (amount) => `${label} ${(total += amount)}`,
        query: () => total,
        snapshot: () => [Uint8Array.of(total)],
        restore: ([chunk]) => void (total = chunk?.[0] ?? 0),
      };
    };
    return group('counter', multiPaxos(), stateMachine(create));
  };
  const old = counter('total');
  const { nodes, cluster } = await deployed(old, old, counter('sum'));
  await nodes[0]?.of(old).submit(1);
  await cluster.sleep(COMPARISON_MS);
  expect(cluster.log.join('\n')).toContain('A majority has the same state');
  expect(nodes.map((node) => node.status().groups.counter?.health?.state)).toEqual(['serving', 'serving', 'serving']);
});

test('with one node down, a difference between the other two is logged, and both keep running', async () => {
  const right = orders(markPaid);
  const { nodes, cluster } = await deployed(
    right,
    orders((all, id) => markPaid(all, 1 - id)),
    right,
  );
  await cluster.sleep(COMPARISON_MS);
  cluster.crash('c');
  await nodes[0]?.of(right).pay(0);
  await cluster.sleep(6 * COMPARISON_MS);
  expect(cluster.log.join('\n')).toMatch(/a and b executed slot \d+ differently, and no majority/);
  expect(nodes.slice(0, 2).map((node) => node.status().state)).toEqual(['running', 'running']);
});
