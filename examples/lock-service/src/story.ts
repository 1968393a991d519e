import { join } from 'node:path';
import { type Child, freePlaces, Leadership, type NodeWords, type Places, type Stage } from '@synod/example-processes';
import { NODES } from './deployment.ts';
import { FencedLedger } from './fenced-ledger.ts';
import type { NodeSettings } from './node.ts';
import type { Order, WorkerSettings, WorkerWords } from './worker.ts';

/** The lease duration, in ms. */
const LEASE = 2000;

/** The scenario: nodes, workers, and the faults injected into them. */
export class Story {
  readonly #ledger = new FencedLedger();
  readonly #leadership = new Leadership();
  readonly #nodes = new Map<string, Child<NodeWords>>();
  private readonly stage: Stage;
  private readonly places: Places;

  private constructor(stage: Stage, places: Places) {
    this.stage = stage;
    this.places = places;
  }

  static async begin(stage: Stage): Promise<Story> {
    return new Story(stage, await freePlaces(NODES));
  }

  async play(): Promise<void> {
    for (const node of NODES) this.#startNode(node);
    const first = await this.#leadership.otherThan();
    this.#tell(`nodes ${NODES.join(', ')} run; ${first} leads`);
    const [one, two] = [this.#worker('worker-1'), this.#worker('worker-2')];
    await Promise.all([one.hears('running'), two.hears('running')]);
    const tokens = [await this.#acquires(one)];
    order(one, 'write');
    await this.#writes(one);

    one.freeze();
    this.#tell('worker-1 is frozen just before its next write');
    order(one, 'write');
    const granted = this.#acquires(two);
    granted.catch(() => {});
    await Promise.race([two.hears('waiting'), granted]);

    const leader = await this.#leadership.otherThan();
    await (this.#nodes.get(leader) as Child<NodeWords>).kill();
    this.#tell(`leader ${leader} is killed (SIGKILL)`);
    this.#tell(`${await this.#leadership.otherThan(leader)} leads; what ${leader} had acknowledged is there`);

    tokens.push(await granted);
    order(two, 'write');
    await this.#writes(two);
    const late = this.#writes(one);
    one.goOn();
    this.#tell('worker-1 resumes, and believes that it holds the lock');
    const tooLate = await late;
    const held = one.hears('renewed');
    order(one, 'renew');
    const renewed = (await held).held;
    this.#tell(`worker-1 asks to renew its lease, and learns that it ${renewed ? 'holds' : 'has lost'} the lock`);

    await this.#startNode(leader).hears('running');
    this.#tell(`node ${leader} runs again`);
    const released = two.hears('released');
    order(two, 'release');
    await released;
    this.#tell('worker-2 releases the lock');
    tokens.push(await this.#acquires(one));
    order(one, 'write');
    await this.#writes(one);

    await Promise.all([one, two, ...this.#nodes.values()].map((child) => child.stop()));
    console.log(`\nThe ledger holds\n${this.#ledger.lines.map((line) => `  ${line}`).join('\n')}`);
    if (tooLate || renewed || tokens.some((token, i) => token <= (tokens[i - 1] ?? 0)))
      throw new Error('fencing failed: a stale write was accepted, or a token did not increase');
  }

  #startNode(self: string): Child<NodeWords> {
    const settings: NodeSettings = {
      self,
      peers: this.places.peers,
      door: this.places.doors[self] as string,
      directory: join(this.stage.directory, self),
    };
    const node = this.stage.start<NodeWords>(`node ${self}`, new URL('node.ts', import.meta.url), settings, (word) =>
      this.#leadership.hear(self, word),
    );
    this.#nodes.set(self, node);
    return node;
  }

  #worker(self: string): Child<WorkerWords> {
    const settings: WorkerSettings = { self, doors: this.places.doors, lease: LEASE };
    let before = '';
    return this.stage.start<WorkerWords>(self, new URL('worker.ts', import.meta.url), settings, (word) => {
      if (word.is !== 'waiting' || word.why === before) return;
      before = word.why;
      this.#tell(`${self} waits: ${word.why}`);
    });
  }

  /** Resolves with the fencing token. */
  async #acquires(worker: Child<WorkerWords>): Promise<number> {
    const granted = worker.hears('granted');
    order(worker, 'acquire');
    const { token } = await granted;
    this.#tell(`${worker.name} is granted the lock for ${LEASE / 1000} s: token ${token}`);
    return token;
  }

  /** Resolves with whether the ledger accepts the worker's next write. */
  async #writes(worker: Child<WorkerWords>): Promise<boolean> {
    const { token } = await worker.hears('write');
    const { accepted, highest } = this.#ledger.write(token, `${worker.name}, under token ${token}`);
    this.#tell(`${worker.name} writes under token ${token}: ${accepted ? 'accepted' : `REFUSED, the ledger has seen token ${highest}`}`);
    return accepted;
  }

  #tell(line: string): void {
    this.stage.tell(line);
  }
}

const order = (worker: Child<WorkerWords>, what: Order['do']): void => worker.say({ do: what } satisfies Order);
