import { fileURLToPath } from 'node:url';
import { expect } from 'vitest';
import { NetworkNamespaces } from '../support/network-namespaces.js';
import { ProcessCluster } from '../support/process-cluster.js';
import { bundleOf, type Program } from '../support/program.js';

export const MEMBERS = ['a', 'b', 'c'];
export const CURRENT_BUILD = new URL('../../', import.meta.url);
export const [SECRET, OTHER_SECRET] = ['0123456789abcdef'.repeat(2), 'fedcba9876543210'.repeat(2)];

const PROGRAM = fileURLToPath(new URL('secret-program.mjs', import.meta.url));
/** Only a hang reaches this deadline. */
const DEADLINE_MS = 60_000;

export type Variables = Readonly<Record<string, string>>;

export const lastTotalOf = ({ output }: Program): number => Number([...output.matchAll(/^wrote (\d+)/gm)].at(-1)?.[1] ?? 0);

/** Resolves once a writer has had a few more writes acknowledged. Rejects if it ends, as it does after a failed write. */
export const progressOf = (writer: Program): Promise<void> => writer.prints(new RegExp(`^wrote ${lastTotalOf(writer) + 5}\\b`, 'm'));

/** Three members of `runNode`, and their clients on a fourth host, in network namespaces. */
export class NamespacedCluster {
  readonly #members = new Map<string, Program>();
  readonly #programs: Program[] = [];
  /** The acknowledged totals of the writers that have stopped. */
  readonly #totals: Record<string, number> = {};
  #writer: { readonly key: string; readonly program: Program } | undefined;

  private constructor(
    private readonly transport: string,
    private readonly network: NetworkNamespaces,
    private readonly processes: ProcessCluster,
  ) {}

  static async open(transport: string): Promise<NamespacedCluster> {
    return new NamespacedCluster(transport, await NetworkNamespaces.open([...MEMBERS, 'web']), await ProcessCluster.open());
  }

  /** Everything that any process has printed. */
  get output(): string {
    return this.#programs.map(({ output }) => output).join('');
  }

  member(id: string): Program {
    return this.#members.get(id)!;
  }

  spawnMember(id: string, variables: Variables, root = CURRENT_BUILD): Program {
    const member = this.#spawn(
      id,
      { root },
      { ...this.#peers(7101), SYNOD_NODE: id, SYNOD_OPERATOR: '0.0.0.0:7300', SYNOD_DATA: this.processes.directory, ...variables },
    );
    this.#members.set(id, member);
    return member;
  }

  async start(variables: Variables, root = CURRENT_BUILD, ids = MEMBERS): Promise<void> {
    await Promise.all(ids.map((id) => this.spawnMember(id, variables, root).prints('has started')));
  }

  /** Restarts the members one at a time, while the writer continues. */
  async rollingRestart(variables: Variables, root = CURRENT_BUILD, ids = MEMBERS): Promise<void> {
    for (const id of ids) {
      await this.member(id).kill('SIGTERM');
      await this.start(variables, root, [id]);
      await progressOf(this.#writer!.program);
    }
  }

  /** Starts a client, which first checks that no write of a stopped writer is lost. */
  spawnClient(key: string, variables: Variables, root = CURRENT_BUILD, deadline = DEADLINE_MS): Program {
    const peers = this.#peers(this.transport === 'zmq' ? 7201 : 7101);
    return this.#spawn('web', { root, key, deadline, expected: this.#totals }, { ...peers, ...variables });
  }

  /** Starts a writer, and then stops the previous one, of which no write may have failed. */
  async replaceWriter(variables: Variables, root = CURRENT_BUILD): Promise<void> {
    const [previous, key] = [this.#writer, `writer ${this.#programs.length}`];
    this.#writer = { key, program: this.spawnClient(key, variables, root) };
    await progressOf(this.#writer.program);
    if (previous === undefined) return;
    expect(await previous.program.kill('SIGTERM')).toBe(0);
    this.#totals[previous.key] = lastTotalOf(previous.program);
  }

  /** Checks the writes of all writers so far, from a new client. */
  async verify(variables: Variables): Promise<void> {
    await this.replaceWriter(variables);
    await this.replaceWriter(variables);
  }

  /** Runs `synod why` on the host of member a. */
  why(variables: Variables): Promise<readonly [code: number | null, output: string]> {
    const command = [process.execPath, bundleOf('synod'), 'why', '--at', '127.0.0.1:7300'];
    return this.processes.spawn(this.network.on('a', command), variables).ending();
  }

  #peers(port: number): Variables {
    return { SYNOD_CLUSTER: 'shop', SYNOD_PEERS: MEMBERS.map((id) => `${id}=${this.network.addressOf(id)}:${port}`).join() };
  }

  #spawn(host: string, settings: object, variables: Variables): Program {
    const argument = JSON.stringify({ transport: this.transport, deadline: DEADLINE_MS, ...settings });
    const program = this.processes.spawn(this.network.on(host, [process.execPath, PROGRAM, argument]), {
      NODE_ENV: 'production',
      ...variables,
    });
    this.#programs.push(program);
    return program;
  }
}
