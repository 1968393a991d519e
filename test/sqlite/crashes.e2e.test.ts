import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';
import { directory, freePorts } from '../support/machine.js';

const PROGRAM = fileURLToPath(new URL('./crash-node.mjs', import.meta.url));
const IDS = ['a', 'b', 'c'] as const;
const CALLERS_PER_NODE = 4;
const ORDERS_BETWEEN_KILLS = 60;
/** The errors that a crash or a slow machine may cause. */
const TRANSIENT_CODES = ['KILLED', 'UNAVAILABLE', 'UNKNOWN_OUTCOME', 'SQLITE_BUSY', 'SQLITE_ABORT'];

type Id = (typeof IDS)[number];

interface Reply {
  readonly id: number;
  readonly value?: unknown;
  readonly error?: { readonly code: string };
}

let calls = 0;

class NodeProcess {
  readonly #waiting = new Map<number, (reply: Reply) => void>();
  #exitCode: string | undefined;

  constructor(private readonly child: ChildProcess) {
    child.on('error', () => {});
    child.on('message', (reply: Reply) => this.#waiting.get(reply.id)?.(reply));
    child.on('close', (_, signal) => {
      this.#exitCode = signal === 'SIGKILL' ? 'KILLED' : 'FAILED';
      for (const [id, resolve] of this.#waiting) resolve({ id, error: { code: this.#exitCode } });
    });
  }

  async call(call: string): Promise<Reply> {
    const id = calls++;
    const reply = await new Promise<Reply>((resolve) => {
      if (this.#exitCode !== undefined) return resolve({ id, error: { code: this.#exitCode } });
      this.#waiting.set(id, resolve);
      this.child.send({ id, call });
    });
    if (reply.error !== undefined) expect(TRANSIENT_CODES, JSON.stringify(reply.error)).toContain(reply.error.code);
    return reply;
  }

  /** Repeats an idempotent call until it succeeds. */
  async resultOf(call: string): Promise<unknown> {
    for (;;) {
      const { value, error } = await this.call(call);
      if (error === undefined) return value;
      expect(this.#exitCode).toBeUndefined();
    }
  }

  async kill(): Promise<void> {
    if (this.#exitCode !== undefined) return;
    this.child.kill('SIGKILL');
    await once(this.child, 'close');
  }
}

test.each([
  ['plain', false],
  ['encrypted', true],
])('kill -9 under load and deploys that change the code and the driver lose no acknowledged transaction: %s', async (_, isEncrypted) => {
  const [folder, ports] = [await directory(), await freePorts(IDS.length)];
  const peers = Object.fromEntries(IDS.map((id, i) => [id, `127.0.0.1:${ports[i]}`]));
  const running = new Map<Id, NodeProcess>();
  const kill = async (ids: readonly Id[]) => void (await Promise.all(ids.map((id) => running.get(id)?.kill())));
  onTestFinished(() => kill(IDS));

  const deploy = async (self: Id, release: number): Promise<void> => {
    const driver = (release + IDS.indexOf(self)) % 2 === 0 ? 'better-sqlite3' : 'node:sqlite';
    const options = JSON.stringify({ self, peers, directory: join(folder, self), release, isEncrypted, driver });
    const child = fork(PROGRAM, [options], { execArgv: ['--no-warnings'] });
    const node = new NodeProcess(child);
    running.set(self, node);
    await Promise.race([once(child, 'message'), once(child, 'close')]);
    expect(await node.resultOf('driver')).toContain(driver);
    await node.resultOf('migrate');
  };

  const acknowledged = new Map<string, unknown>();
  const killUnderLoad = async (victims: readonly Id[]): Promise<void> => {
    const enough = acknowledged.size + ORDERS_BETWEEN_KILLS;
    let killed: Promise<void> | undefined;
    const caller = async (node: NodeProcess, call: string): Promise<void> => {
      while (killed === undefined) {
        const { id, value, error } = await node.call(call);
        if (error === undefined) acknowledged.set(`order ${id}`, value);
        if (acknowledged.size >= enough) killed ??= kill(victims);
      }
    };
    const callersOf = (node: NodeProcess) => Array.from({ length: CALLERS_PER_NODE }, (_, i) => caller(node, i ? 'batch' : 'transaction'));
    await Promise.all([...running.values()].flatMap(callersOf));
    await killed;
  };

  await Promise.all(IDS.map((id) => deploy(id, 0)));
  await killUnderLoad(['a']);
  await deploy('a', 1);
  await killUnderLoad(IDS);
  await Promise.all(IDS.map((id) => deploy(id, 3)));

  for (const node of running.values()) {
    const [orders, totals] = (await node.resultOf('contents')) as [[string, string][], [[number]]];
    const stored = new Map(orders);
    expect([...acknowledged].filter(([id, token]) => stored.get(id) !== token)).toEqual([]);
    expect(totals).toEqual([[stored.size]]);
  }
});
