/** The entry point of one measured process. */
import { readFileSync } from 'node:fs';
import { GCProfiler, getHeapStatistics } from 'node:v8';
import type { MemberCalls, MemberOptions } from './messages.js';

const options = JSON.parse(process.argv[2] as string) as MemberOptions;

let clockReads = 0;
const countReads = (clock: { now(): number }): void => {
  const read = clock.now.bind(clock);
  clock.now = () => {
    clockReads++;
    return read();
  };
};

const profiler = new GCProfiler();
let collectedBytes = 0;
/** Returns the bytes allocated on the heap so far: those in use, plus those that were collected. */
const allocatedBytes = (): number => {
  for (const { beforeGC, afterGC } of profiler.stop().statistics)
    collectedBytes += beforeGC.heapStatistics.usedHeapSize - afterGC.heapStatistics.usedHeapSize;
  profiler.start();
  return collectedBytes + getHeapStatistics().used_heap_size;
};

if (options.profile) {
  for (const clock of [performance, Date]) countReads(clock);
  profiler.start();
}

const { system } = options;
const member =
  system.kind === 'bare'
    ? await (await import('./bare-member.js')).startBareMember(system, options)
    : await (await import('./counter-member.js')).startCounterMember(system, options);

const calls: MemberCalls = {
  connect: () => member.connect(),
  async run({ callers, commands }) {
    let remaining = commands;
    const caller = async (): Promise<void> => {
      while (remaining-- > 0) await member.submit();
    };
    await Promise.all(Array.from({ length: callers }, caller));
  },
  async usage() {
    const { user, system } = process.cpuUsage();
    const writeCalls = Number(/^syscw: (\d+)/m.exec(readFileSync('/proc/self/io', 'latin1'))?.[1]);
    return { cpuMicroseconds: user + system, writeCalls, clockReads, allocatedBytes: options.profile ? allocatedBytes() : 0 };
  },
};

// A failed call is an unhandled rejection, which ends the process. The parent reports that.
process.on('message', async ([name, argument]: [keyof MemberCalls, never]) => process.send?.([await calls[name](argument)]));
process.on('disconnect', () => process.exit(0));
process.send?.([]);
