import { hash } from 'node:crypto';
import { colocated, type MultiPaxosSettings, multiPaxos, type Part, replicated, type Topology, topology } from '@synod/core';
import { always, calm } from '@synod/core/simulation';
import { fastPaxos } from '../../../../simulator/src/fixed-limit-fast-paxos.js';
import { VirtualCluster } from '../../../../support/virtual-cluster.js';

export const PROTOCOLS = { multiPaxos, fastPaxos } as const;

export const TOPOLOGIES = {
  colocated: colocated(['a', 'b', 'c']),
  'a witness': topology({ a: ['*'], b: ['*'], w: ['acceptor'] }),
  'leaders without replicas': topology({
    a: ['proposer', 'learner'],
    b: ['proposer', 'learner'],
    x: ['leader', 'acceptor'],
    y: ['leader', 'acceptor'],
    z: ['leader', 'acceptor'],
  }),
} as const;

export const MESSAGE_DELAY_MS = 5;
const DISK = { read: always(0), write: always(0), name: always(0), sync: always(1) };

export const incompressible = (seed: number): string => hash('shake128', String(seed), { outputEncoding: 'base64', outputLength: 768 });

export interface JournalOptions extends MultiPaxosSettings {
  readonly protocol?: keyof typeof PROTOCOLS;
  readonly topology?: Topology;
  readonly parts?: readonly Part[];
}

/** A cluster on simulated disks, with a value whose commands never repeat their outcome. */
export class JournalCluster extends VirtualCluster {
  /** The node of each run of a command, in order. */
  readonly runs: string[] = [];
  /** Called by each `append`, on the node that runs it. */
  onAppend: (node: string, label: string) => void = () => {};
  readonly #programs = new Map<string, ReturnType<JournalCluster['programOf']>>();

  constructor(private readonly options: JournalOptions = {}) {
    super({ topology: options.topology ?? TOPOLOGIES.colocated, network: { ...calm, delay: always(MESSAGE_DELAY_MS) }, disk: DISK });
  }

  programOf(node: string, settings: MultiPaxosSettings = {}) {
    const { protocol = 'multiPaxos', topology: _, parts: __, ...shared } = this.options;
    return replicated({
      protocol: PROTOCOLS[protocol]({ ...shared, ...settings }),
      initial: { lines: [] as string[], blobs: [] as string[] },
      commands: {
        append: ({ lines }, label: string, { index, time }) => {
          const line = `${label} in run ${this.runs.push(node)}`;
          this.onAppend(node, label);
          lines.push(line);
          return { line, index, time };
        },
        fill: ({ blobs }, kilobytes: number) => {
          const run = this.runs.push(node);
          for (let i = 0; i < kilobytes; i++) blobs.push(`${run}:${i} ${incompressible(i)}`.slice(0, 1024));
          return run;
        },
      },
      reads: { lines: ({ lines }) => lines, blobs: ({ blobs }) => [blobs.length, blobs.at(-1)?.split(' ')[0]] },
    });
  }

  /** Starts a node that is not running, on the data that it had. */
  deploy(node: string, settings?: MultiPaxosSettings): this {
    const program = this.programOf(node, settings);
    this.#programs.set(node, program);
    this.start(node, { parts: [program, ...(this.options.parts ?? [])] });
    return this;
  }

  boot(settings?: MultiPaxosSettings): this {
    for (const node of this.topology.nodes) this.deploy(node, settings);
    return this.run(3000);
  }

  program(node: string) {
    return this.#programs.get(node) as ReturnType<JournalCluster['programOf']>;
  }

  on(node: string) {
    return this.node(node).of(this.program(node));
  }

  /** Resolves with the lines in the replica of each node, once the log has reached them all. */
  linesOf(...nodes: readonly string[]): Promise<(readonly string[])[]> {
    return this.settle(Promise.all(nodes.map((node) => this.on(node).lines())));
  }
}
