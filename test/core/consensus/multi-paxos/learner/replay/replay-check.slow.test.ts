import {
  colocated,
  group,
  MemoryStorage,
  memoryStorage,
  msgpack,
  multiPaxos,
  type Node,
  readData,
  restoreNode,
  type StateMachine,
  stateMachine,
} from '@synod/core';
import type { DataCopy } from '@synod/core/storage';
import { epaxos } from '@synod/epaxos';
import { speculativePaxos } from '@synod/speculative-paxos';
import { concat, firstValueFrom, from, ignoreElements, lastValueFrom, type Observable, timer } from 'rxjs';
import { describe, expect, test, vi } from 'vitest';
import { fastPaxos } from '../../../../../simulator/src/fixed-limit-fast-paxos.js';
import { follow } from '../../../../../support/follow.js';
import { showDataInMessages } from '../../../../../support/show-data.js';
import { VirtualCluster } from '../../../../../support/virtual-cluster.js';

showDataInMessages();

type Command = { readonly pay: number } | { readonly deposit: number };

interface Program {
  readonly fee?: number;
  readonly bonus?: number;
  readonly tracksWrites?: boolean;
  readonly paddingBytes?: number;
  /** Collects the commands that it executes. */
  readonly executed?: Command[];
}

/** `pay` returns the balance; `deposit` returns nothing. */
const account = ({ fee = 0, bonus = 0, tracksWrites = false, paddingBytes = 0, executed }: Program = {}) =>
  stateMachine((): StateMachine<Command, number | null, 'balance', number> => {
    let [balance, writes] = [1000, 0];
    const takeWriteDigest = (): number => {
      const digest = writes;
      writes = 0;
      return digest;
    };
    return {
      apply(command) {
        executed?.push(command);
        balance += 'pay' in command ? -command.pay - fee : command.deposit + bonus;
        writes = Math.imul(writes, 31) + balance;
        return 'pay' in command ? balance : null;
      },
      query: () => balance,
      snapshot: () => [msgpack().encode(balance), ...(paddingBytes > 0 ? [new Uint8Array(paddingBytes)] : [])],
      restore([first]) {
        balance = msgpack<number>().decode(first as Uint8Array);
        writes = -1;
      },
      ...(tracksWrites && { takeWriteDigest }),
    };
  });

const bank = (program?: Program, protocol = multiPaxos()) => group('bank', protocol, account(program));
type Bank = ReturnType<typeof bank>;

/** A cluster whose nodes all restart together with another program. */
class Deployment {
  readonly cluster: VirtualCluster;

  constructor(names = ['a']) {
    this.cluster = new VirtualCluster({ topology: colocated(names), mayFail: true }).autoAdvance();
  }

  async start(program: Bank) {
    const nodes = await Promise.all(this.cluster.topology.nodes.map((id) => this.cluster.startAsync(id, { parts: [program] })));
    return { nodes, client: (nodes[0] as Node).of(program), stop: () => Promise.all(nodes.map((node) => node.stop())) };
  }

  crash(): void {
    this.cluster.crash(...this.cluster.topology.nodes);
  }

  async crashAfter(program: Bank, ...commands: readonly Command[]): Promise<void> {
    const { nodes, client } = await this.start(program);
    for (const command of commands) await client.submit(command);
    // The next vote of each node carries the digests of what it has executed.
    for (let i = 0; i < 2; i++) {
      await Promise.all(nodes.map((node) => node.of(program).query('balance')));
      await client.submit({ deposit: 0 });
    }
    this.crash();
  }

  /** The error with which the first node stops. */
  async failureOf(program: Bank): Promise<Error> {
    const nodes = this.cluster.topology.nodes.map((id) => this.cluster.create(id, { parts: [program] }));
    const failure = Promise.race(nodes.map((node) => firstValueFrom(node.failure$)));
    for (const node of nodes) follow(node.start$());
    return failure.finally(() => this.crash());
  }

  get copy(): DataCopy {
    const storage = this.cluster.storages.get('a') as MemoryStorage;
    const owner = { cluster: 'synod', node: 'a' };
    const read = async () => {
      const recovered = await firstValueFrom(storage.open({ ...owner, newGeneration: '' }));
      storage.close();
      return { ...recovered, ...owner };
    };
    return { label: 'a', read };
  }
}

const DEPLOYMENTS: [string, Parameters<typeof bank>[1], string[]][] = [
  ['multiPaxos', multiPaxos(), ['a']],
  ['multiPaxos', multiPaxos(), ['a', 'b', 'c']],
  ['fastPaxos', fastPaxos(), ['a', 'b', 'c']],
];

describe('a replay under a changed program', () => {
  test.each(DEPLOYMENTS)('under %s stops the node, until the previous program has run once', async (_, protocol, names) => {
    const deployment = new Deployment(names);
    const [previous, changed] = [bank({}, protocol), bank({ fee: 5 }, protocol)];
    await deployment.crashAfter(previous, { deposit: 1 }, { pay: 11 });
    for (let start = 0; start < 2; start++)
      expect(await deployment.failureOf(changed)).toMatchObject({
        code: 'REPLAY_DIFFERS',
        message: expect.stringMatching(
          /slot \d+ \(.*pay.*11.*\) returns different results.*previous program once.*Only if the cluster is a single node.*changedReplay: 'accept'/,
        ),
      });
    const { nodes, stop } = await deployment.start(previous);
    await Promise.all(nodes.map((node) => node.of(previous).query('balance')));
    await stop();
    const { client } = await deployment.start(changed);
    expect(await client.submit({ pay: 10 })).toBe(975);
  });

  test('is detected by its writes if the command returns nothing', async () => {
    const deployment = new Deployment();
    await deployment.crashAfter(bank({ tracksWrites: true }), { deposit: 7 });
    expect(await deployment.failureOf(bank({ tracksWrites: true, bonus: 1 }))).toMatchObject({
      code: 'REPLAY_DIFFERS',
      message: expect.stringMatching(/deposit.*7.*changes the state differently/),
    });
  });

  test('writes no snapshot before a later result shows the difference', async () => {
    const deployment = new Deployment();
    const deposits = Array.from({ length: 300 }, () => ({ deposit: 1 }));
    await deployment.crashAfter(bank(), ...deposits, { pay: 0 });
    expect(await deployment.failureOf(bank({ bonus: 1 }, multiPaxos({ snapshot: { slots: 2 } })))).toMatchObject({
      code: 'REPLAY_DIFFERS',
    });
    expect(await (await deployment.start(bank())).client.query('balance')).toBe(1300);
  });

  test('is checked between snapshots, whose digests are released', async () => {
    const deployment = new Deployment();
    const often = multiPaxos({ snapshot: { slots: 10 } });
    await deployment.crashAfter(bank({}, often), ...Array.from({ length: 100 }, () => ({ deposit: 1 })));
    const { roles } = await lastValueFrom(from(deployment.copy.read()));
    expect([...(roles.get('bank/learner:aside')?.records ?? Array(99))].length).toBeLessThan(15);
    await deployment.crashAfter(bank(), { pay: 1 });
    expect(await deployment.failureOf(bank({ fee: 1 }))).toMatchObject({ code: 'REPLAY_DIFFERS' });
  });

  test('is accepted with the option, which the next start no longer needs', async () => {
    const deployment = new Deployment();
    await deployment.crashAfter(bank(), { pay: 10 }, { pay: 10 });
    await deployment.crashAfter(bank({ fee: 5 }, multiPaxos({ changedReplay: 'accept' })));
    expect(deployment.cluster.log).toEqual([expect.stringMatching(/returns different results.*the new outcome stands/)]);
    expect(await (await deployment.start(bank({ fee: 5 }))).client.query('balance')).toBe(970);
  });

  test('is refused when a copy of the data is read or restored', async () => {
    const deployment = new Deployment();
    await deployment.crashAfter(bank(), { pay: 10 });
    const { copy } = deployment;
    const refused = { code: 'REPLAY_DIFFERS', message: expect.stringMatching(/pay.*with the previous program/) };
    await expect(readData(copy, bank({ fee: 5 }))).rejects.toMatchObject(refused);
    await expect(
      restoreNode({ self: 'a', name: 'new', cluster: colocated(['a']) }, [copy], memoryStorage(), bank({ fee: 5 })),
    ).rejects.toMatchObject(refused);
    const balanceBy = async (program: Bank) => (await readData(copy, program)).queryOf(program)('balance');
    expect([await balanceBy(bank()), await balanceBy(bank({ fee: 5 }, multiPaxos({ changedReplay: 'accept' })))]).toEqual([990, 985]);
  });

  test('is not reported if only the result size limit differs, as it does in a restore', async () => {
    const deployment = new Deployment();
    const { client } = await deployment.start(bank({}, multiPaxos({ resultBytes: 2 })));
    for (let i = 0; i < 3; i++) await expect(client.submit({ pay: 10 })).rejects.toMatchObject({ name: 'ResultWithheldError' });
    deployment.crash();
    const unlimited = bank();
    expect((await readData(deployment.copy, unlimited)).queryOf(unlimited)('balance')).toBe(970);
  });

  test('that gives the same outcome succeeds, also if it starts or stops tracking writes', async () => {
    const deployment = new Deployment();
    await (await deployment.start(bank())).stop();
    for (const tracksWrites of [true, true, false, true]) await deployment.crashAfter(bank({ tracksWrites }), { pay: 10 });
    expect(await (await deployment.start(bank())).client.query('balance')).toBe(960);
  });
});

test('digests cause no append of their own', async () => {
  const deployment = new Deployment();
  const { client } = await deployment.start(bank());
  await client.submit({ pay: 1 });
  const append = vi.spyOn(deployment.cluster.storages.get('a') as MemoryStorage, 'append');
  for (let i = 0; i < 20; i++) await client.submit({ pay: 1 });
  const roles = append.mock.calls.map(([records]) => records.map(({ role }) => role));
  expect(roles.filter((each) => each.includes('bank/learner:aside')).length).toBeGreaterThanOrEqual(19);
  expect(roles.filter((each) => each.every((role) => role === 'bank/learner:aside'))).toEqual([]);
});

describe('a graceful stop leaves nothing to replay', () => {
  test.each([
    ['multiPaxos', (program: Program) => bank(program)],
    ['fastPaxos', (program: Program) => bank(program, fastPaxos())],
    ['epaxos', (program: Program) => group('bank', epaxos(account(program), undefined, { confirm: false })) as Bank],
    ['speculativePaxos', (program: Program) => group('bank', speculativePaxos(account(program), { confirm: false })) as Bank],
  ])('under %s, with a large state', async (_, bankOf) => {
    const deployment = new Deployment(['a', 'b', 'c']);
    const before: Command[] = [];
    const first = await deployment.start(bankOf({ paddingBytes: 2 << 20, executed: before }));
    for (let i = 0; i < 5; i++) await first.client.submit({ pay: 10 });
    await deployment.cluster.until(() => before.length >= 15);
    await first.stop();
    const executed: Command[] = [];
    const changed = bankOf({ fee: 5, executed });
    const { nodes } = await deployment.start(changed);
    expect(await Promise.all(nodes.map((node) => node.of(changed).query('balance')))).toEqual([950, 950, 950]);
    expect(executed).toEqual([]);
  });

  test('while commands keep coming and the snapshot takes more than a second', async () => {
    const deployment = new Deployment();
    const { scheduler, storages } = deployment.cluster;
    class SlowStorage extends MemoryStorage {
      override checkpoint(role: string, covers: number, state: Iterable<Uint8Array>): Observable<never> {
        const written$ = super.checkpoint(role, covers, [...state]);
        return role === 'bank/learner' ? concat(timer(1200, scheduler).pipe(ignoreElements()), written$) : written$;
      }
    }
    storages.set('a', new SlowStorage());
    const before: Command[] = [];
    const { client, stop } = await deployment.start(bank({ executed: before }));
    let deposit = 0;
    await client.submit({ deposit });
    const callers = timer(2, 2, scheduler).subscribe(() => follow(client.submit$({ deposit: ++deposit })));
    await stop().finally(() => callers.unsubscribe());
    const after: Command[] = [];
    await (await deployment.start(bank({ executed: after }))).client.query('balance');
    const seen = new Set(before.map((command) => JSON.stringify(command)));
    expect(after.filter((command) => seen.has(JSON.stringify(command)))).toEqual([]);
  });
});
