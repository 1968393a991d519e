/** The entry point of one measured process. */
import { readFileSync } from 'node:fs';
import type { MemberCalls, MemberOptions } from './messages.js';

const options = JSON.parse(process.argv[2] as string) as MemberOptions;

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
    return { cpuMicroseconds: user + system, writeCalls };
  },
};

// A failed call is an unhandled rejection, which ends the process. The parent reports that.
process.on('message', async ([name, argument]: [keyof MemberCalls, never]) => process.send?.([await calls[name](argument)]));
process.on('disconnect', () => process.exit(0));
process.send?.([]);
