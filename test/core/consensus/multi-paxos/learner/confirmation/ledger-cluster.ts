import { colocated, decorate, type MultiPaxosSettings, multiPaxos, type Part, replicated, type Topology, topology } from '@synod/core';
import type { Envelope } from '@synod/core/consensus';
import { always, calm } from '@synod/core/simulation';
import { filter } from 'rxjs';
import { fastPaxos } from '../../../../../simulator/src/fixed-limit-fast-paxos.js';
import { VirtualCluster } from '../../../../../support/virtual-cluster.js';

export interface LedgerOptions extends MultiPaxosSettings {
  readonly isFast?: boolean;
}

export interface DeployOptions extends LedgerOptions {
  readonly joins?: boolean;
  readonly parts?: readonly Part[];
}

/** A part that loses the messages to a node's learner for which `isLost` returns true. */
export const losing = (isLost: (envelope: Envelope) => boolean): Part =>
  decorate('learner', (actor) => (mailbox$, context) => actor(mailbox$.pipe(filter((envelope) => !isLost(envelope))), context));

/**
 * A program whose command `charge` appends `fee()`, which stands for anything outside the value. `note` is deterministic. Its log is in
 * format 11, in which the writes of a value are confirmed.
 */
export const ledgerWith = (fee: () => number, { isFast, ...settings }: LedgerOptions = {}) =>
  replicated({
    protocol: (isFast ? fastPaxos : multiPaxos)({ format: 11, ...settings }),
    initial: { entries: [] as number[] },
    commands: {
      charge: ({ entries }) => entries[entries.push(fee()) - 1] as number,
      note: ({ entries }, amount: number) => entries.push(amount),
      quote: () => fee(),
    },
    reads: { entries: ({ entries }) => entries },
  });

export type Ledger = ReturnType<typeof ledgerWith>;

/** Replicas a and b, and the witness w. */
export const WITH_WITNESS = topology({ a: ['*'], b: ['*'], w: ['acceptor'] });

export const MESSAGE_DELAY_MS = 5;
const DISK = { read: always(0), write: always(0), name: always(0), sync: always(1) };

/** A cluster, by default on simulated disks, in which each process may charge another fee. Node a leads at first. */
export class LedgerCluster extends VirtualCluster {
  readonly #programs = new Map<string, Ledger>();

  constructor(
    placed: Topology = colocated(['a', 'b', 'c']),
    private readonly options: LedgerOptions = {},
    storage: 'disk' | 'memory' = 'disk',
  ) {
    super({
      topology: placed,
      network: { ...calm, delay: always(MESSAGE_DELAY_MS) },
      ...(storage === 'disk' && { disk: DISK }),
      mayFail: true,
    });
  }

  /** Starts the members with these fees. The default fee is 1. */
  async boot(
    fees: Readonly<Record<string, number | (() => number)>> = {},
    options: Readonly<Record<string, DeployOptions>> = {},
  ): Promise<this> {
    for (const id of this.topology.nodes) this.deploy(id, fees[id] ?? 1, options[id]);
    this.run(3000);
    if (this.leader() !== 'a') await this.settle(this.node(this.leader()).transferLeadership({ to: 'a' }));
    return this.run(1000);
  }

  /** Starts a node that is not running, on the data that it had. */
  deploy(id: string, fee: number | (() => number), options: DeployOptions = {}): this {
    const { joins = false, parts = [], ...settings } = options;
    const program = ledgerWith(typeof fee === 'number' ? () => fee : fee, { ...this.options, ...settings });
    this.#programs.set(id, program);
    this.start(id, { parts: [program, ...parts], joins });
    return this;
  }

  program(id: string): Ledger {
    return this.#programs.get(id) as Ledger;
  }

  on(id: string) {
    return this.node(id).of(this.program(id));
  }

  status(id: string) {
    return this.node(id).status().groups.replicated;
  }

  /** Resolves with the result of a call, or with the code of its error. */
  answer<T>(call: Promise<T>): Promise<T | string> {
    return this.settle(call.catch((error: { code: string }) => error.code));
  }

  /** Resolves with the entries in the replica of each node, whether or not they are confirmed. */
  replicas(...ids: readonly string[]): Promise<readonly unknown[]> {
    return this.settle(Promise.all(ids.map((id) => this.on(id).entries(undefined, { consistency: 'sequential' }))));
  }

  get failureCodes(): readonly unknown[] {
    return this.failures.map((error) => (error as { code?: unknown }).code);
  }
}
