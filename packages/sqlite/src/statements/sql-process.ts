import { spawn } from 'node:child_process';
import { EventEmitter } from 'node:events';
import type { Socket } from 'node:net';
import { basename } from 'node:path';
import { Worker } from 'node:worker_threads';
import { driverModule } from '../load-driver.js';
import { MAX_RECURSION_STEPS, recursionError } from '../recursion-limit.js';
import { codeOf, sqliteError } from '../result-codes.js';
import { CHILD_REPLICA_URL, type ChildReplica } from './child-replica.js';
import { RESULT_LIMIT } from './result-limit.js';
import { COUNTERS_ADVICE } from './statement-checks.js';
import { asTransactionError, numberIfSafe, type RawResult } from './values.js';

/** Max time in ms for a child to start and load the driver. Near the limit on processes, Node.js can hang at its start. */
const START_TIMEOUT_MS = 10_000;

/** Source of a thread that ends the child process when its parent does, even if the main thread is in a statement. */
const WATCHDOG_SOURCE = `
  try {
    require('node:fs').readSync(0, Buffer.alloc(1));
  } finally {
    process.kill(process.pid, 'SIGKILL');
  }`;

/**
 * Returns the source of the child. It reads snapshots of a file with the driver alone, which starts quickly and also works in a bundled
 * application. For any other task it imports `ChildReplica`.
 */
const childSource = (): string => `
  const { parentPort, Worker } = require('node:worker_threads');
  const loaded = require(${JSON.stringify(driverModule())});
  // The driver loads its addon on first use, which fails if Node.js was upgraded meanwhile.
  new (loaded.DatabaseSync ?? loaded)(':memory:').close();
  if (!parentPort) {
    process.title = 'synod: sqlite';
    // Ctrl-C reaches the whole process group, and the parent may still want to finish its reads.
    for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGBREAK']) process.on(signal, () => {});
    new Worker(${JSON.stringify(WATCHDOG_SOURCE)}, { eval: true, execArgv: [] }).on('error', () => {});
  }
  const refuse = (code, message) => {
    throw Object.assign(new Error(message), { code });
  };
  let db, dbVersion, replica;
  let steps = 0;
  const connect = (path) => {
    db?.close();
    db = dbVersion = undefined;
    db = loaded.DatabaseSync ? new loaded.DatabaseSync(path, { readOnly: true }) : new loaded(path, { readonly: true });
    db.function('_synod_step', () => (++steps > ${MAX_RECURSION_STEPS} ? refuse('SQLITE_INTERRUPT', ${JSON.stringify(recursionError().message)}) : 1));
    for (const name of ['last_insert_rowid', 'changes', 'total_changes'])
      db.function(name, () => refuse('SQLITE_MISUSE', ${JSON.stringify(COUNTERS_ADVICE)}));
    db.exec('PRAGMA busy_timeout = 5000; PRAGMA temp_store = FILE');
  };
  const tasks = {
    ping: () => {},
    open: (path, epoch) => {
      if (dbVersion !== path + ' ' + epoch) connect(path);
      dbVersion = path + ' ' + epoch;
      db.exec('BEGIN; SELECT next FROM _synod');
    },
    read: (sql, values, bigints, { maxBytes, rowBytes, valueBytes }) => {
      steps = 0;
      const statement = db.prepare(sql);
      if (statement.reader === false) return { columns: [], values: [], isComplete: true };
      if (loaded.DatabaseSync) statement.setReturnArrays(true), statement.setReadBigInts(true);
      else statement.raw().safeIntegers();
      const rows = [];
      for (const row of statement.iterate(...values)) {
        maxBytes -= rowBytes;
        for (const value of row) maxBytes -= valueBytes + (value?.length ?? 0);
        rows.push(bigints ? row : row.map(${numberIfSafe}));
        if (maxBytes < 0) break;
      }
      return { columns: statement.columns().map(({ name }) => name), values: rows, isComplete: maxBytes >= 0 };
    },
    close: () => {
      if (db?.inTransaction ?? db?.isTransaction) db.exec('ROLLBACK');
    },
    readAll: (path, epoch, reads) => {
      try {
        tasks.open(path, epoch);
        return reads.map((read) => tasks.read(...read));
      } finally {
        tasks.close();
      }
    },
    replica: async (method, ...args) => {
      replica ??= new (await import(${JSON.stringify(CHILD_REPLICA_URL)})).ChildReplica(${JSON.stringify(driverModule())}, ${RESULT_LIMIT.maxBytes});
      return replica[method](...args);
    },
  };
  const send = (reply) => (parentPort ? parentPort.postMessage(reply) : process.send(reply));
  let queue = Promise.resolve();
  (parentPort ?? process).on('message', ([id, task, ...args]) => {
    queue = queue
      .then(async () => send({ id, value: await tasks[task](...args) }))
      .catch(({ message, code, errcode }) => send({ id, error: { message, code, errcode } }));
  });`;

type TaskReply = { readonly id: number } & (
  | { readonly value: unknown }
  | { readonly error: { readonly message: string; readonly code?: string; readonly errcode?: number } }
);

/** The child process or the thread in which the tasks run. */
interface Runtime {
  readonly events: EventEmitter;
  send(task: readonly unknown[]): void;
  /** Sets whether it keeps this process alive. */
  hold(isOn: boolean): void;
  kill(): void;
}

const deno = (globalThis as { Deno?: { permissions: { querySync(permission: object): { state: string } } } }).Deno;

const startProcess = (): Runtime => {
  // The application's options could open a debugger port or load its agents, but Yarn Plug'n'Play needs them to find the driver.
  // With the variable of `node --watch`, the child would report its imports.
  const { NODE_OPTIONS, WATCH_REPORT_DEPENDENCIES, ...otherVariables } = process.env;
  // Deno allows a dynamic import only in a module.
  const source = `import { createRequire } from 'node:module'; const require = createRequire(process.execPath); ${childSource()}`;
  const args = deno !== undefined ? ['eval', source] : ['--no-warnings', '--input-type=module', '-e', source];
  const child = spawn(process.execPath, args, {
    env: 'pnp' in process.versions ? { ...otherVariables, NODE_OPTIONS } : otherVariables,
    stdio: ['pipe', 'ignore', 'ignore', 'ipc'],
    serialization: 'advanced',
    windowsHide: true,
  });
  // Bun's pipes and channels lack `ref` and `unref`.
  (child.stdin as Partial<Socket> | null | undefined)?.unref?.();
  return {
    events: child,
    // A process that could not be started has no `send`, and reports that in an event.
    send: (task) => void child.send?.(task),
    hold: (isOn) => {
      for (const handle of [child, child.channel]) handle?.[isOn ? 'ref' : 'unref']?.();
    },
    kill: () => void child.kill('SIGKILL'),
  };
};

const startThread = (): Runtime => {
  const worker = new Worker(childSource(), { eval: true, execArgv: [] });
  return {
    events: worker,
    send: (task) => worker.postMessage(task),
    hold: (isOn) => worker[isOn ? 'ref' : 'unref'](),
    kill: () => void worker.terminate(),
  };
};

/** Reports every failure to start as an `error` event, although Node.js throws some. */
const startRuntime = (kind: SqlProcess['kind']): Runtime => {
  try {
    return kind === 'process' ? startProcess() : startThread();
  } catch (error) {
    const events = new EventEmitter();
    queueMicrotask(() => events.emit('error', error));
    return { events, send: () => {}, hold: () => {}, kill: () => {} };
  }
};

/** False in a program that embeds its runtime, where the executable would start the program again, and without the permission. */
export const canStartProcess = (): boolean =>
  /^(node(js)?|bun|deno)[-\d.]*(\.exe)?$/.test(basename(process.execPath)) &&
  (process.getBuiltinModule('node:sea') as { isSea?(): boolean } | undefined)?.isSea?.() !== true &&
  process.permission?.has('child') !== false &&
  (deno?.permissions.querySync({ name: 'run' }).state ?? 'granted') === 'granted';

const asBuffer = (value: unknown): unknown =>
  value instanceof Uint8Array ? Buffer.from(value.buffer, value.byteOffset, value.length) : value;

/** Restores the type of a result's blobs, which may have lost it in transit. */
export const withBuffers = (result: RawResult): RawResult => ({ ...result, values: result.values.map((row) => row.map(asBuffer)) });

/**
 * A child process that runs SQL tasks in order. Neither driver can interrupt a statement, and terminating a thread waits for it, so only
 * killing a process ends one. Where no process can be started, it can be a thread, whose last statement then runs to its end.
 */
export class SqlProcess {
  readonly #runtime: Runtime;
  readonly #pending = new Map<number, { resolve(value: unknown): void; reject(error: Error): void }>();
  #lastId = 0;
  #endedBy: Error | undefined;
  /** False while the process is still starting. */
  hasReplied = false;
  /** The reason why the process could not start, if that has ended it. */
  startFailure: string | undefined;

  constructor(
    readonly kind: 'process' | 'thread',
    private readonly onEnd: () => void,
  ) {
    const fail = (reason: string): void => {
      if (!this.hasReplied && !this.hasEnded) this.startFailure = reason;
      this.kill(sqliteError('ABORT', `the statement's process has ended (${reason}). Check that the machine has enough memory, and retry`));
    };
    this.#runtime = startRuntime(kind);
    this.#runtime.events
      .on('message', (reply: TaskReply) => this.#onReply(reply))
      .on('error', ({ message }: Error) => fail(message))
      .on('exit', (code: number | null, signal?: string) => fail(signal ?? `exit code ${code}`));
    // If this event loop was blocked, the reply is read before the immediate runs.
    const timer = setTimeout(() => setImmediate(() => this.hasReplied || fail(`no reply within ${START_TIMEOUT_MS} ms`)), START_TIMEOUT_MS);
    const stopTimer = (): void => clearTimeout(timer);
    this.#send(['ping'], stopTimer, stopTimer);
  }

  get isBusy(): boolean {
    return this.#pending.size > 0;
  }

  get hasEnded(): boolean {
    return this.#endedBy !== undefined;
  }

  request(...task: readonly unknown[]): Promise<unknown> {
    return new Promise((resolve, reject) => this.#send(task, resolve, reject));
  }

  callReplica<M extends keyof ChildReplica>(method: M, ...args: Parameters<ChildReplica[M]>): Promise<ReturnType<ChildReplica[M]>> {
    return this.request('replica', method, ...args) as Promise<ReturnType<ChildReplica[M]>>;
  }

  /** Like `callReplica`, without a result. Later tasks depend on the call, so its failure ends the process. */
  notifyReplica<M extends keyof ChildReplica>(method: M, ...args: Parameters<ChildReplica[M]>): void {
    const ignore = (): void => {};
    this.#send(['replica', method, ...args], ignore, (error) => this.kill(error));
  }

  /** Ends the process. Pending and later requests reject with `error`. */
  kill(error: Error): void {
    if (this.#endedBy !== undefined) return;
    this.#endedBy = error;
    this.#runtime.kill();
    this.#runtime.hold(false);
    this.onEnd();
    const requests = [...this.#pending.values()];
    this.#pending.clear();
    for (const { reject } of requests) reject(error);
  }

  #send(task: readonly unknown[], resolve: (value: unknown) => void, reject: (error: Error) => void): void {
    if (this.#endedBy !== undefined) return reject(this.#endedBy);
    const id = ++this.#lastId;
    this.#runtime.send([id, ...task]);
    this.#runtime.hold(true);
    this.#pending.set(id, { resolve, reject });
  }

  #onReply(reply: TaskReply): void {
    // The runtime and preloaded modules may send messages of their own.
    const request = this.#pending.get(reply?.id);
    if (request === undefined) return;
    this.hasReplied = true;
    this.#pending.delete(reply.id);
    if (this.#pending.size === 0) this.#runtime.hold(false);
    if (!('error' in reply)) return request.resolve(reply.value);
    const { message, code, errcode } = reply.error;
    request.reject(asTransactionError({ message, code: errcode === undefined ? code : codeOf(errcode) }));
  }
}
