import { spawn } from 'node:child_process';
import type { EventEmitter } from 'node:events';
import type { Socket } from 'node:net';
import { basename } from 'node:path';
import { Worker } from 'node:worker_threads';
import { driverModule } from '../load-driver.js';
import { MAX_RECURSION_STEPS, recursionError } from '../recursion-limit.js';
import { codeOf, sqliteError } from '../result-codes.js';
import { COUNTERS_ADVICE } from './statement-checks.js';
import { asTransactionError } from './values.js';

/** Source of a thread that ends the reader process when its parent does, even if the main thread is in a statement. */
const WATCHDOG_SOURCE = `
  try {
    require('node:fs').readSync(0, Buffer.alloc(1));
  } finally {
    process.kill(process.pid, 'SIGKILL');
  }`;

/** Returns the source of the reader. It loads the same driver as the node. */
const readerSource = (): string => `
  const { parentPort, Worker } = require('node:worker_threads');
  const loaded = require(${JSON.stringify(driverModule())});
  if (!parentPort) {
    process.title = 'synod: sqlite reader';
    // Ctrl-C reaches the whole process group, and the parent may still want to finish its reads.
    for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => {});
    new Worker(${JSON.stringify(WATCHDOG_SOURCE)}, { eval: true, execArgv: [] });
  }
  const refuse = (code, message) => {
    throw Object.assign(new Error(message), { code });
  };
  let db;
  let steps = 0;
  const connect = (source, readonly) => {
    const isFile = typeof source === 'string';
    if (!loaded.DatabaseSync) db = new loaded(isFile ? source : Buffer.from(source.buffer, source.byteOffset, source.length), { readonly, fileMustExist: isFile });
    else db = new loaded.DatabaseSync(isFile ? source : ':memory:', { readOnly: readonly && isFile });
    if (loaded.DatabaseSync && !isFile) db.deserialize(source);
    db.function('_synod_step', () => (++steps > ${MAX_RECURSION_STEPS} ? refuse('SQLITE_INTERRUPT', ${JSON.stringify(recursionError().message)}) : 1));
    // An in-memory database may be an encrypted one, so it must not spill plaintext to disk.
    db.exec('PRAGMA busy_timeout = 5000; PRAGMA temp_store = ' + (isFile ? 'FILE' : 'MEMORY'));
  };
  const prepare = (sql) => {
    steps = 0;
    const statement = db.prepare(sql);
    if (loaded.DatabaseSync) statement.setReturnArrays(true), statement.setReadBigInts(true);
    else if (statement.reader) statement.raw().safeIntegers();
    return statement;
  };
  const tasks = {
    open: (source) => {
      connect(source, true);
      for (const name of ['last_insert_rowid', 'changes', 'total_changes'])
        db.function(name, () => refuse('SQLITE_MISUSE', ${JSON.stringify(COUNTERS_ADVICE)}));
      db.exec('BEGIN; SELECT next FROM _synod');
    },
    dryRun: (source, areKeysOff, statements) => {
      try {
        connect(source, false);
        db.exec('PRAGMA foreign_keys = ' + Number(!areKeysOff));
        db.exec('CREATE TEMP TABLE _synod_zero (id INTEGER PRIMARY KEY); BEGIN IMMEDIATE; PRAGMA defer_foreign_keys = ON');
        for (const [sql, values] of statements)
          try {
            const statement = prepare(sql);
            if (statement.reader === false) statement.run(...values);
            else for (const _ of statement.iterate(...values));
          } catch (error) {
            // The real run reports any error. But if SQLite has ended the transaction, a further statement would commit.
            if (!(db.inTransaction ?? db.isTransaction)) throw error;
          }
      } finally {
        tasks.close();
      }
    },
    read: (sql, values, bigints, { maxBytes, rowBytes, valueBytes }) => {
      const statement = prepare(sql);
      if (statement.reader === false) return { columns: [], rows: [], isComplete: true };
      const rows = [];
      for (const row of statement.iterate(...values)) {
        maxBytes -= rowBytes;
        for (const value of row) maxBytes -= valueBytes + (value?.length ?? 0);
        rows.push(bigints ? row : row.map((value) => (typeof value === 'bigint' ? Number(value) : value)));
        if (maxBytes < 0) break;
      }
      return { columns: statement.columns().map(({ name }) => name), rows, isComplete: maxBytes >= 0 };
    },
    close: () => {
      db?.close();
      db = undefined;
    },
  };
  const send = (reply) => (parentPort ? parentPort.postMessage(reply) : process.send(reply));
  (parentPort ?? process).on('message', ([task, ...given]) => {
    try {
      send({ value: tasks[task](...given) });
    } catch ({ message, code, errcode }) {
      send({ error: { message, code, errcode } });
    }
  });`;

type ReaderReply =
  | { readonly value: unknown }
  | { readonly error: { readonly message: string; readonly code?: string; readonly errcode?: number } };

/** The child process or the thread in which a reader runs. */
interface Runtime {
  readonly events: EventEmitter;
  send(task: readonly unknown[]): void;
  /** Sets whether it keeps this process alive. */
  hold(isOn: boolean): void;
  kill(): void;
}

const startProcess = (): Runtime => {
  // The application's options could open a debugger port or load its agents, but Yarn Plug'n'Play needs them to find the driver.
  const { NODE_OPTIONS, ...otherVariables } = process.env;
  const child = spawn(process.execPath, ['--no-warnings', '-e', readerSource()], {
    env: 'pnp' in process.versions ? { ...otherVariables, NODE_OPTIONS } : otherVariables,
    stdio: ['pipe', 'ignore', 'ignore', 'ipc'],
    serialization: 'advanced',
    windowsHide: true,
  });
  (child.stdin as Socket | null | undefined)?.unref();
  return {
    events: child,
    // A process that could not be started has no `send`, and reports that in an event.
    send: (task) => void child.send?.(task),
    hold: (isOn) => {
      for (const handle of [child, child.channel]) handle?.[isOn ? 'ref' : 'unref']();
    },
    kill: () => void child.kill('SIGKILL'),
  };
};

const startThread = (): Runtime => {
  const worker = new Worker(readerSource(), { eval: true, execArgv: [] });
  return {
    events: worker,
    send: (task) => worker.postMessage(task),
    hold: (isOn) => worker[isOn ? 'ref' : 'unref'](),
    kill: () => void worker.terminate(),
  };
};

/** False in a program that embeds its runtime, where the executable would start the program again, and under Node's permission model. */
export const canStartProcess = (): boolean =>
  /^node(js)?[-\d.]*(\.exe)?$/.test(basename(process.execPath)) &&
  (process.getBuiltinModule?.('node:sea') as { isSea(): boolean } | undefined)?.isSea() !== true &&
  process.permission?.has('child') !== false;

/**
 * A child process that runs tasks in order. Neither driver can interrupt a statement, and terminating a thread waits for it, so only killing
 * a process ends one. Where no process can be started, this uses a thread, whose last statement then runs to its end.
 */
export class ReaderProcess {
  readonly #runtime = canStartProcess() ? startProcess() : startThread();
  readonly #pending: { resolve(value: unknown): void; reject(error: unknown): void }[] = [];
  #endedBy: Error | undefined;
  /** False while the process is still starting. */
  hasReplied = false;

  constructor(private readonly onEnd: () => void) {
    const fail = (reason: unknown): void =>
      this.kill(sqliteError('ABORT', `the reader process has ended (${reason}). Check that the machine has enough memory, and read again`));
    this.#runtime.events
      .on('message', (reply: ReaderReply) => this.#onReply(reply))
      .on('error', ({ message }: Error) => fail(message))
      .on('exit', (code: number | null, signal?: string) => fail(signal ?? `exit code ${code}`));
  }

  get isBusy(): boolean {
    return this.#pending.length > 0;
  }

  request(...task: readonly unknown[]): Promise<unknown> {
    if (this.#endedBy !== undefined) return Promise.reject(this.#endedBy);
    return new Promise((resolve, reject) => {
      this.#runtime.send(task);
      this.#runtime.hold(true);
      this.#pending.push({ resolve, reject });
    });
  }

  /** Ends the process. Pending and later requests reject with `error`. */
  kill(error: Error): void {
    if (this.#endedBy !== undefined) return;
    this.#endedBy = error;
    this.#runtime.kill();
    this.#runtime.hold(false);
    this.onEnd();
    for (const { reject } of this.#pending.splice(0)) reject(error);
  }

  #onReply(reply: ReaderReply): void {
    this.hasReplied = true;
    const request = this.#pending.shift();
    if (this.#pending.length === 0) this.#runtime.hold(false);
    if ('value' in reply) return request?.resolve(reply.value);
    const { message, code, errcode } = reply.error;
    request?.reject(asTransactionError({ message, code: errcode === undefined ? code : codeOf(errcode) }));
  }
}
