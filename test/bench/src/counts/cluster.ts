import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { freePorts } from '../../../../packages/redis-store/dist/cluster/reserve-ports.js';
import type { FixedLoad, MemberCalls, MemberOptions, Usage } from './messages.js';

const MEMBER = fileURLToPath(new URL('member.js', import.meta.url));

/** Resolves with the next reply of a member process, or rejects if it exits first. */
const reply = <Value>(child: ChildProcess): Promise<Value> =>
  new Promise((resolve, reject) => {
    const exited = (code: number | null): void => reject(new Error(`a measured process exited with code ${code}`));
    child.once('exit', exited).once('message', (message) => {
      child.off('exit', exited);
      resolve((message as [Value])[0]);
    });
  });

const call = <Name extends keyof MemberCalls>(child: ChildProcess, name: Name, ...args: Parameters<MemberCalls[Name]>) => {
  child.send([name, ...args]);
  return reply<Awaited<ReturnType<MemberCalls[Name]>>>(child);
};

/** Three member processes, whose work is counted. */
export class CountedCluster {
  readonly #children: ChildProcess[] = [];
  #entry: ChildProcess | undefined;

  async start(options: Omit<MemberOptions, 'index' | 'ports'>): Promise<void> {
    const ports = await freePorts(3);
    for (const index of ports.keys()) this.#children.push(fork(MEMBER, [JSON.stringify({ ...options, index, ports })]));
    await Promise.all(this.#children.map(reply));
    const first = this.#children[0] as ChildProcess;
    this.#entry = this.#children[await call(first, 'connect')] ?? first;
  }

  /** Runs a load at the leader of the first group, and returns the usage of all three processes per command. */
  async run(load: FixedLoad): Promise<Usage> {
    const before = await this.#usages();
    await call(this.#entry as ChildProcess, 'run', load);
    const after = await this.#usages();
    const sum = (usages: readonly Usage[], key: keyof Usage): number => usages.reduce((total, usage) => total + usage[key], 0);
    const per = (key: keyof Usage): number => (sum(after, key) - sum(before, key)) / load.commands;
    return {
      cpuMicroseconds: per('cpuMicroseconds'),
      writeCalls: per('writeCalls'),
    };
  }

  /** Runs one command at the leader, and returns its duration in ms. */
  async time(): Promise<number> {
    const start = performance.now();
    await call(this.#entry as ChildProcess, 'run', { callers: 1, commands: 1 });
    return performance.now() - start;
  }

  async stop(): Promise<void> {
    await Promise.all(this.#children.map((child) => child.kill('SIGKILL') && once(child, 'exit')));
  }

  #usages(): Promise<Usage[]> {
    return Promise.all(this.#children.map((child) => call(child, 'usage')));
  }
}
