import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { fetchInfo } from '../../../packages/redis-store/src/cluster/redis-info-client.js';
import { freePorts } from '../../../packages/redis-store/src/cluster/reserve-ports.js';
import type { TransportName } from '../../../packages/redis-store/src/config.js';
import {
  type CheckResult,
  checkConvergence,
  checkNoDuplicateWrites,
  checkNoLostWrites,
} from '../../../packages/redis-store/src/demo/checks.js';
import { Journal } from '../../../packages/redis-store/src/demo/write-history.js';
import { DemoWriter } from '../../../packages/redis-store/src/demo/writer.js';
import type { ListenAddress } from '../../../packages/redis-store/src/server/listen-address.js';
import { type Program, Workshop } from './program.js';

const FIRST = ['a', 'b', 'c'];
const ALL = [...FIRST, 'd', 'e'];
const WRITERS = 8;
/** ms that replicas may take to come to the same state. */
const PATIENCE = 60_000;

interface Place {
  readonly door: ListenAddress;
  /** Where other nodes reach it, unless NATS knows. */
  readonly address: string;
}

/** Processes of the store whose members change while clients write. */
export class ChangingCluster {
  readonly #nodes = new Map<string, Program>();
  readonly #journal = new Journal();
  /** Of the nodes that clients use: writers see each change. */
  readonly #doors: ListenAddress[] = [];
  readonly #writers: DemoWriter[] = [];

  private constructor(
    private readonly workshop: Workshop,
    private readonly places: ReadonlyMap<string, Place>,
    private readonly transport: TransportName,
    /** Of NATS. */
    private readonly servers: readonly string[] | undefined,
  ) {}

  /** Three nodes, and clients that write to them. */
  static async begin(transport: TransportName, servers?: readonly string[]): Promise<ChangingCluster> {
    const workshop = await Workshop.open();
    const ports = await freePorts(2 * ALL.length);
    const places = ALL.map((id, i): [string, Place] => [
      id,
      { door: { host: '127.0.0.1', port: ports[2 * i]! }, address: `tcp://127.0.0.1:${ports[2 * i + 1]}` },
    ]);
    const cluster = new ChangingCluster(workshop, new Map(places), transport, servers);
    await Promise.all(FIRST.map((id) => cluster.start(id)));
    for (let i = 0; i < WRITERS; i++) cluster.#writers.push(new DemoWriter(`w${i}`, cluster.#doors, cluster.#journal, i));
    await cluster.serves();
    return cluster;
  }

  // ── nodes ──────────────────────────────────────────────────────────────────────────────────────────────────────────

  /** Resolves when it serves. One that was not there at the beginning joins by the address of `through`. */
  async start(id: string, through?: string): Promise<void> {
    const listed = FIRST.includes(id) && through === undefined ? FIRST : [id];
    const nodes = listed.map((each) => {
      const { door, address } = this.#place(each);
      return { id: each, redis: `${door.host}:${door.port}`, ...(this.servers === undefined && { address }) };
    });
    const transport = { transport: this.transport, ...(this.servers && { servers: this.servers }) };
    const config = this.workshop.write(`${id}.json`, { ...transport, nodes });
    const at = through !== undefined && this.servers === undefined ? this.#place(through).address : through;
    const node = this.workshop.program('main.js', '--config', config, '--node', id, ...(at === undefined ? [] : ['--join', at]));
    this.#nodes.set(id, node);
    await node.prints('Redis on');
    const { door } = this.#place(id);
    if (!this.#doors.includes(door)) this.#doors.push(door);
  }

  async kill(id: string): Promise<void> {
    const node = this.#node(id);
    node.child.kill('SIGKILL');
    await node.code;
  }

  /** It is gone, and its disk with it. */
  async lose(id: string): Promise<void> {
    await this.kill(id);
    rmSync(join(this.workshop.directory, 'data', id), { recursive: true });
  }

  /** Nobody needs it any more. */
  async turnOff(id: string): Promise<void> {
    this.#doors.splice(this.#doors.indexOf(this.#place(id).door), 1);
    await this.lose(id);
  }

  /** It stands still until clients have been served without it. */
  async pause(id: string): Promise<void> {
    const { child } = this.#node(id);
    child.kill('SIGSTOP');
    await this.serves();
    child.kill('SIGCONT');
  }

  /** Resolves once a node has said so. */
  async says(id: string, what: RegExp): Promise<void> {
    await this.#node(id).prints(what);
  }

  /** As a node says that knows one. */
  async leader(): Promise<string> {
    for (;;) {
      for (const door of this.#doors) {
        const leader = (await fetchInfo(door))?.leader;
        if (leader && this.#nodes.get(leader)?.child.exitCode === null && this.#nodes.get(leader)?.child.signalCode === null) return leader;
      }
      await this.serves();
    }
  }

  // ── what operators and clients do ──────────────────────────────────────────────────────────────────────────────────

  /** Gives the command, to another node if one is gone that was asked, until it is done. */
  async change(...words: readonly string[]): Promise<string> {
    for (let asked = 0; ; asked++) {
      const { port } = this.#doors[asked % this.#doors.length]!;
      const [code, output] = await this.workshop.program('members.js', '-p', String(port), ...words).ending();
      if (code === 0) return output;
      if (!/cannot connect to|no response from|answers no longer|stopped responding|does not answer/.test(output))
        throw new Error(`members.js ${words.join(' ')} ended with ${code}:\n${output}`);
    }
  }

  /** Resolves when a write is acknowledged that was sent from now on. */
  async serves(): Promise<void> {
    await this.#journal.recovery();
  }

  /** Clients end; what was found then. */
  async end(): Promise<readonly CheckResult[]> {
    await this.serves();
    await Promise.all(this.#writers.map((writer) => writer.stop()));
    const checks = [await checkConvergence(this.#doors, PATIENCE)];
    for (const door of this.#doors)
      checks.push(await checkNoLostWrites(this.#journal, door), await checkNoDuplicateWrites(this.#journal, door));
    return checks;
  }

  async close(): Promise<void> {
    const stopped = this.#writers.map((writer) => writer.stop());
    await this.workshop.close();
    await Promise.all(stopped);
  }

  #place(id: string): Place {
    return this.places.get(id)!;
  }

  #node(id: string): Program {
    return this.#nodes.get(id)!;
  }
}
