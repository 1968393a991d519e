import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { backupCopy, colocated, MemoryStorage, multiPaxos, readData, replicated, type Topology, topology } from '@synod/core';
import { STORAGE } from '@synod/core/storage';
import { decryptedStream } from '@synod/encryption';
import { expect } from 'vitest';
import { EncryptedStorage } from '../../packages/encryption/dist/encrypted-storage.js';
import { directory } from '../support/machine.js';
import { constantPart } from '../support/part.js';
import { VirtualCluster } from '../support/virtual-cluster.js';

const REPLICA = ['proposer', 'leader', 'acceptor', 'learner'] as const;
export const TOPOLOGIES = {
  three: colocated(['a', 'b', 'c']),
  five: colocated(['a', 'b', 'c', 'd', 'e']),
  witness: topology({ a: [...REPLICA], b: [...REPLICA], w: ['acceptor'] }),
} satisfies Record<string, Topology>;

export const KEYS = { current: 'one', keys: { one: new Uint8Array(32).fill(7) } };
const SECRET = 'account holder';
const AMOUNT = 5;

type Build = 'good' | 'bad';
export interface Ledger {
  deposits: number;
  balance: number;
}
const isCorrect = ({ deposits, balance }: Ledger): boolean => balance === deposits * AMOUNT;

/**
 * The bad build loses part of each deposit. In log format 11 every replica runs the command, so their states diverge. `observe` receives the
 * state whenever the program sees it. Logs are short, so nodes need snapshots.
 */
export const ledgerOf = (build: Build, observe: (state: Ledger) => void = () => {}, confirm = false) =>
  replicated({
    name: 'ledger',
    protocol: multiPaxos({ format: 11, tail: 4, snapshot: { slots: 8 }, ...(!confirm && { changedReplay: 'accept', confirm }) }),
    initial: { deposits: 0, balance: 0, owner: SECRET },
    commands: {
      deposit: (value) => {
        value.deposits++;
        value.balance += build === 'good' ? AMOUNT : AMOUNT - 2;
        observe({ deposits: value.deposits, balance: value.balance });
      },
    },
    reads: {
      state: ({ deposits, balance }): Ledger => {
        observe({ deposits, balance });
        return { deposits, balance };
      },
    },
  });

export interface HistoryOptions {
  readonly topology?: keyof typeof TOPOLOGIES;
  readonly isEncrypted?: boolean;
  readonly seed?: number;
  /** True for the default settings. Otherwise the replicas compare their states afterwards, and accept a replay that differs. */
  readonly confirm?: boolean;
}

/**
 * A cluster in virtual time on which an operator deploys good and bad builds. The log is in memory, and saved states are real files.
 * Every step checks these invariants:
 *
 * - `CorrectCopySurvives`: a correct state that a snapshot has replaced with a wrong one is in a file, and stays there.
 * - `MinorityReplacesNothing`: no repair of a correct state starts by itself unless a majority of the replicas has run the bad build.
 *   With confirmation, a tie replaces it too, unless its process is older than those of the bad build. A correct replay also loses against
 *   a wrong state that the bad build and a witness have confirmed, because callers have seen that state.
 * - `NoPlaintext`: the files of an encrypted storage do not show the state.
 */
export class BadBuildHistory {
  readonly cluster: VirtualCluster;
  readonly replicas: readonly string[];
  readonly #programs = new Map<string, ReturnType<typeof ledgerOf>>();
  readonly #builds = new Map<string, Build>();
  readonly #haveRunBadBuild = new Set<string>();
  /** The replicas that were running when the bad build was first deployed, and have not restarted since. */
  readonly #veterans = new Set<string>();
  readonly #storages = new Map<string, MemoryStorage>();
  /** The last state that each node's program has seen since it started. */
  readonly #seen = new Map<string, Ledger>();
  readonly #files = new Map<string, Ledger>();
  readonly #violations: string[] = [];
  /** The number of deposits in the newest correct state that must be in a file. */
  #owed = 0;
  #isOperatorRepairing = false;
  /** True once a deposit was confirmed while no replica ran the good build. */
  #hasConfirmedBadWrite = false;

  private constructor(
    private readonly root: string,
    private readonly options: HistoryOptions,
  ) {
    const roles = TOPOLOGIES[options.topology ?? 'three'];
    this.cluster = new VirtualCluster({ topology: roles, seed: options.seed ?? 1, mayFail: true });
    this.replicas = roles.nodes.filter((id) => id !== 'w');
  }

  /** Starts all nodes with the good build, and makes two deposits. */
  static async start(options: HistoryOptions = {}): Promise<BadBuildHistory> {
    const history = new BadBuildHistory(await directory(), options);
    for (const id of history.cluster.topology.nodes) history.#boot(id, 'good');
    await history.wait(2000);
    await history.deposit(2);
    return history;
  }

  /** Starts or restarts a node, by default with its last build. */
  async deploy(id: string, build = this.#builds.get(id) ?? 'good'): Promise<void> {
    if (this.cluster.running.includes(id)) this.cluster.stopGracefully(id);
    else this.cluster.crash(id);
    this.#boot(id, build);
    await this.wait(1500);
  }

  async deposit(count = 1): Promise<void> {
    for (let i = 0; i < count; i++) {
      const id = this.cluster.running.find((each) => each !== 'w');
      if (id === undefined) break;
      const call = this.#clientOf(id).deposit(undefined, { deadline: 2000 });
      if (await this.cluster.settle(call).catch(() => 'failed')) break;
      const hasGoodReplica = this.cluster.running.some((each) => each !== 'w' && this.#builds.get(each) === 'good');
      this.#hasConfirmedBadWrite ||= this.options.confirm === true && !hasGoodReplica;
    }
    await this.wait(20);
  }

  /** Makes a node fail to save disputed states, or lets it save them again. It has no effect once the node has saved one. */
  blockSaving(id: string, isBlocked = true): void {
    const path = join(this.root, id, 'ledger@replaced');
    if (!isBlocked) return rmSync(path);
    mkdirSync(join(this.root, id), { recursive: true });
    if (!existsSync(path)) writeFileSync(path, '');
  }

  /** Like `blockSaving`, but also for outdated states, and after a node has saved one. The existing files stay. */
  blockAllSaving(id: string): void {
    mkdirSync(join(this.root, id), { recursive: true });
    for (const path of ['ledger@replaced', 'ledger@outdated'].map((name) => join(this.root, id, name))) {
      if (existsSync(path)) renameSync(path, `${path}-earlier`);
      writeFileSync(path, '');
    }
  }

  async repairFrom(id: string, options: { readonly discardUnsaved?: boolean } = {}): Promise<readonly string[]> {
    this.#isOperatorRepairing = true;
    try {
      return await this.cluster.settle(this.cluster.node(id).repairOthers({ group: 'ledger', ...options }));
    } finally {
      await this.wait(6000);
      this.#isOperatorRepairing = false;
    }
  }

  /** Restarts with the good build every node that is down or runs the bad one. */
  async rollBack(): Promise<void> {
    for (const id of this.cluster.topology.nodes)
      if (this.#builds.get(id) === 'bad' || !this.cluster.running.includes(id)) await this.deploy(id, 'good');
  }

  statusOf(id: string) {
    return this.cluster.node(id).status().groups.ledger;
  }

  /** Returns for each replica whether a read of its own state finds a correct state, or undefined if the read fails. */
  async correctness(): Promise<(boolean | undefined)[]> {
    const reads = this.replicas.map((id) => this.#read(id, 'sequential').then(isCorrect, () => undefined));
    return this.cluster.settle(Promise.all(reads));
  }

  linearizableState(id: string): Promise<Ledger> {
    return this.cluster.settle(this.#clientOf(id).state());
  }

  /** Returns the paths of the saved states, each with its contents. */
  async saved(): Promise<ReadonlyMap<string, Ledger>> {
    const names = readdirSync(this.root, { recursive: true, encoding: 'utf8' }).filter((name) => name.endsWith('.backup'));
    const paths = names.map((name) => join(this.root, name));
    for (const path of paths.filter((each) => !this.#files.has(each))) {
      const [bytes, program] = [readFileSync(path), ledgerOf('good')];
      if (this.options.isEncrypted && bytes.includes(SECRET)) throw new Error(`NoPlaintext does not hold: ${path}`);
      const copy = backupCopy(path, () => (this.options.isEncrypted ? decryptedStream([bytes], KEYS) : [bytes]));
      this.#files.set(path, (await readData(copy, program)).queryOf(program)('state') as Ledger);
    }
    return new Map(paths.map((path) => [path, this.#files.get(path) as Ledger]));
  }

  /** Advances time, and checks the invariants. */
  async wait(ms: number): Promise<void> {
    this.cluster.run(ms);
    const correct = [...(await this.saved()).values()].filter(isCorrect);
    if (Math.max(0, ...correct.map(({ deposits }) => deposits)) < this.#owed)
      this.#violations.push(`CorrectCopySurvives does not hold: no file has the correct state after ${this.#owed} deposits`);
    expect(this.#violations).toEqual([]);
    expect(this.cluster.failures.filter((error) => (error as { code?: string }).code !== 'ANSWERED_ALONE')).toEqual([]);
  }

  #clientOf(id: string) {
    return this.cluster.node(id).of(this.#programs.get(id) as ReturnType<typeof ledgerOf>);
  }

  async #read(id: string, consistency: 'local' | 'sequential'): Promise<Ledger> {
    return this.#clientOf(id).state(undefined, { consistency, deadline: 3000 });
  }

  #boot(id: string, build: Build): void {
    const program = ledgerOf(
      build,
      (state) => {
        const before = this.#seen.get(id);
        // With the good build, only a snapshot turns a correct state into a wrong one.
        if (build === 'good' && before !== undefined && isCorrect(before) && !isCorrect(state))
          this.#owed = Math.max(this.#owed, before.deposits);
        this.#seen.set(id, state);
      },
      this.options.confirm,
    );
    this.#programs.set(id, program);
    this.#builds.set(id, build);
    this.#seen.delete(id);
    if (build === 'bad') this.#haveRunBadBuild.add(id);
    if (this.#haveRunBadBuild.size === 0) this.#veterans.add(id);
    else this.#veterans.delete(id);
    const plain = this.#storages.get(id) ?? Object.assign(new MemoryStorage(), { stateDirectory: join(this.root, id) });
    this.#storages.set(id, plain);
    const storage = this.options.isEncrypted ? new EncryptedStorage(plain, KEYS) : plain;
    const node = this.cluster.start(id, { parts: [program, constantPart(STORAGE, storage)] });
    const peek = (): void => void this.#read(id, 'local').catch(() => {});
    if (id !== 'w') peek();
    node.events$.subscribe((event) => {
      if (event.event === 'snapshot installed') peek();
      if (event.event === 'replica health' && this.statusOf(id)?.health?.state === 'repairing') this.#checkRepair(id);
    });
  }

  #checkRepair(id: string): void {
    const seen = this.#seen.get(id);
    const isResumed = this.statusOf(id)?.health?.reason?.includes('stopped before');
    if (seen === undefined || !isCorrect(seen) || this.#isOperatorRepairing || isResumed) return;
    if (this.#hasConfirmedBadWrite && this.statusOf(id)?.health?.cause === 'replay differs') return;
    if (this.statusOf(id)?.health?.reason?.includes('a tie-break or a repair') && !this.#veterans.has(id)) return;
    if (this.replicas.filter((each) => this.#haveRunBadBuild.has(each)).length <= this.replicas.length / 2)
      this.#violations.push(`MinorityReplacesNothing does not hold: ${id} repairs a correct state`);
  }
}
