import { writeFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { CallCounter } from './call-counter.js';

const HELP = `Counts the function calls, messages, frames and syncs per command of three nodes in virtual time, and prints them as JSON.

  node test/bench/dist/work-counts/main.js [OPTIONS]

  --record     save the counts as the budgets, in test/bench/work-budgets.json
  --functions  also list each function's calls per command, on stderr`;

const BUDGETS = new URL('../../work-budgets.json', import.meta.url);

/** `rounds` is the number of counted commands per caller. As many run before, uncounted. */
const LOADS = [
  { application: 'counter', callers: 1, rounds: 200 },
  { application: 'counter', callers: 256, rounds: 8 },
  { application: 'store', callers: 1, rounds: 200 },
  { application: 'store', callers: 256, rounds: 8 },
  { application: 'actor write', callers: 16, rounds: 20 },
  { application: 'actor write', callers: 64, rounds: 8 },
  { application: 'async actor write', callers: 64, rounds: 8 },
  { application: 'actor read', callers: 64, rounds: 8 },
  { application: 'actor message', callers: 64, rounds: 8 },
] as const;

const flag = { type: 'boolean' } as const;
const { values } = parseArgs({ options: { record: flag, functions: flag, help: flag } });
if (values.help) {
  console.log(HELP);
  process.exit();
}

const callCounter = await CallCounter.start();
const { VirtualLoad } = await import('./virtual-load.js');

const counts: Record<string, Record<string, number>> = {};
for (const { application, callers, rounds } of LOADS) {
  const name = `${application}, ${callers} ${callers === 1 ? 'caller' : 'callers'}`;
  const load = await VirtualLoad.start(application);
  const run = load.prepare(callers, rounds);
  await run();
  const before = load.totals();
  await callCounter.take();
  await run();
  const calls = await callCounter.take();
  const after = load.totals();
  const perCommand = (total: number): number => Number((total / (callers * rounds)).toPrecision(4));
  counts[name] = {
    calls: perCommand([...calls.values()].reduce((sum, count) => sum + count, 0)),
    messages: perCommand(after.messages - before.messages),
    frames: perCommand(after.frames - before.frames),
    syncs: perCommand(after.syncs - before.syncs),
  };
  if (values.functions) for (const [where, count] of calls) console.error(`${name}\t${perCommand(count)}\t${where}`);
}

const json = JSON.stringify(counts, undefined, 2);
if (values.record) writeFileSync(BUDGETS, `${json}\n`);
console.log(json);
