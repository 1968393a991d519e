import { join } from 'node:path';
import { expect } from 'vitest';
import { freePorts } from '../support/machine.js';
import { ProcessCluster } from '../support/process-cluster.js';
import { bundleOf, type Program } from '../support/program.js';
import { CLIENT, EVERY_ID, SECURED_TRANSPORTS, type SecuredTransport, type TransportName } from './secured-transports.js';

const PROGRAM = bundleOf('secured');
const SYNOD = bundleOf('synod');
const INITIAL_NODES = ['a', 'b', 'c'];
const SYNOD_TOKEN = 'token-of-the-secured-deployment';

/** Processes of `secured-program.mjs` on one transport, configured as an operator would. */
export class SecuredDeployment {
  readonly #programs: [id: string, program: Program][] = [];

  private constructor(
    readonly processes: ProcessCluster,
    private readonly transport: SecuredTransport,
    private readonly operatorPorts: readonly number[],
    private readonly variables: NodeJS.ProcessEnv,
  ) {}

  /** Creates the credentials, and starts no node. */
  static async open(name: TransportName, cluster: string): Promise<SecuredDeployment> {
    const processes = await ProcessCluster.open({ ids: EVERY_ID });
    const transport = await SECURED_TRANSPORTS[name](processes, cluster);
    const { peerAddressOf } = transport;
    return new SecuredDeployment(processes, transport, await freePorts(EVERY_ID.length), {
      ...transport.variables,
      TRANSPORT: name,
      SYNOD_CLUSTER: cluster,
      SYNOD_PEERS: INITIAL_NODES.map((id) => (peerAddressOf ? `${id}=${peerAddressOf(id)}` : id)).join(),
      SYNOD_DATA: join(processes.directory, 'data'),
      SYNOD_AUTO_JOIN: 'true',
      SYNOD_TOKEN,
    });
  }

  /** The output of all nodes and clients so far. */
  get output(): string {
    return this.#programs.map(([, { output }]) => output).join('');
  }

  /** Returns the latest process of a node or client. */
  program(id: string): Program {
    return new Map(this.#programs).get(id)!;
  }

  spawn(id: string, variables: NodeJS.ProcessEnv = {}): Program {
    const environment = {
      ...this.variables,
      TRANSPORT_OPTIONS: JSON.stringify(this.transport.optionsOf(id)),
      PORT: String(this.processes.clientPort(id)),
      SYNOD_NODE: id,
      SYNOD_OPERATOR: this.#operatorOf(id),
      SYNOD_ADDRESS: INITIAL_NODES.includes(id) ? undefined : this.transport.peerAddressOf?.(id),
      ...(id === CLIENT && { SYNOD_ADDRESS: undefined, SYNOD_PEERS: INITIAL_NODES.map(this.transport.clientAddressOf).join() }),
      ...variables,
    };
    const program = this.processes.programWith(environment, PROGRAM, id === CLIENT ? 'client' : 'node');
    this.#programs.push([id, program]);
    return program;
  }

  /** Resolves once the programs serve, and the nodes among them are ready. */
  async start(...ids: readonly string[]): Promise<void> {
    await Promise.all(ids.map((id) => this.spawn(id).prints('has started')));
    for (const id of ids.filter((each) => each !== CLIENT)) {
      const problem = async (): Promise<string> => {
        const response = await fetch(`http://${this.#operatorOf(id)}/readyz`);
        const text = await response.text();
        return response.ok ? '' : `${id}: ${text}`;
      };
      await expect.poll(problem, { interval: 200 }).toBe('');
    }
  }

  async call(id: string, key: string, method: 'add' | 'fill' | 'digest'): Promise<unknown> {
    const response = await fetch(`http://127.0.0.1:${this.processes.clientPort(id)}/${key}/${method}`, { method: 'POST' });
    if (!response.ok) throw new Error(`${method} failed at ${id}: ${await response.text()}`);
    return response.json();
  }

  /** Runs the `synod` command against a node. */
  synod(id: string, ...args: readonly string[]): ReturnType<Program['ending']> {
    return this.processes.programWith({ SYNOD_TOKEN, SYNOD_AT: this.#operatorOf(id) }, SYNOD, ...args).ending();
  }

  #operatorOf(id: string): string {
    return `127.0.0.1:${this.operatorPorts[EVERY_ID.indexOf(id)]}`;
  }
}
