import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { promisify } from 'node:util';

/** A system call that succeeded. */
export interface SystemCall {
  readonly name: string;
  /** The arguments, as strace prints them. */
  readonly args: readonly string[];
  readonly result: number;
}

/** The entry to or the exit from a system call. Calls of other threads may run between the two. */
export interface TraceEvent {
  readonly phase: 'entry' | 'exit';
  readonly call: SystemCall;
}

/** The calls that change or sync files. `?` marks the calls that some processor architectures lack. */
const TRACED_CALLS =
  'openat,close,lseek,write,writev,pwrite64,pwritev,ftruncate,fsync,fdatasync,?rename,?renameat,renameat2,?unlink,unlinkat,?mkdir,mkdirat,?rmdir';
const MAX_STRING_BYTES = 1 << 24;
const PROGRAM_TIMEOUT_MS = 240_000;
const UNFINISHED = ' <unfinished ...>';

/** Runs Node under strace, which writes to `traceFile`. Returns the system calls of all threads, in the order in which they happened. */
export const traceNode = async (args: readonly string[], env: NodeJS.ProcessEnv, traceFile: string): Promise<TraceEvent[]> => {
  const options = ['-f', '--seccomp-bpf', '-qq', '-xx', `-s${MAX_STRING_BYTES}`, '--signal=none', `--trace=${TRACED_CALLS}`];
  await promisify(execFile)('strace', [...options, '-o', traceFile, process.execPath, ...args], {
    // File operations through io_uring would be invisible to strace.
    env: { ...process.env, ...env, UV_USE_IO_URING: '0' },
    timeout: PROGRAM_TIMEOUT_MS,
  });
  return parseTrace(readFileSync(traceFile, 'latin1'));
};

const parseTrace = (trace: string): TraceEvent[] => {
  const events: (TraceEvent | undefined)[] = [];
  const unfinished = new Map<string, { readonly text: string; readonly entry: number }>();
  for (const line of trace.split('\n')) {
    const [prefix = '', thread = '', resumed] = /^(\d+) +(<\.\.\. \w+ resumed>)?/.exec(line) ?? [];
    const start = (resumed && unfinished.get(thread)) || { text: '', entry: events.push(undefined) - 1 };
    const text = start.text + line.slice(prefix.length);
    if (text.endsWith(UNFINISHED)) unfinished.set(thread, { text: text.slice(0, -UNFINISHED.length), entry: start.entry });
    const [, name, args = '', result] = /^(\w+)\((.*)\) += (\d+)$/.exec(text) ?? [];
    if (name === undefined) continue;
    const call = { name, args: args.split(',').map((argument) => argument.trim()), result: Number(result) };
    events[start.entry] = { phase: 'entry', call };
    events.push({ phase: 'exit', call });
  }
  return events.filter((event) => event !== undefined);
};

/** Decodes a string argument, which strace prints as `"\x68\x69"`. */
export const bytesOf = (argument = ''): Buffer => Buffer.from(argument.slice(1, -1).replaceAll('\\x', ''), 'hex');
