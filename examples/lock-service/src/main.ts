import { onStage } from '@synod/example-processes';
import { Story } from './story.ts';

const HELP = `One writer at a time: three nodes keep a lock, two workers want it, and processes crash or pause at the worst moment.

  node examples/lock-service/src/main.ts

It takes no options. Nodes and workers are separate processes, which listen on free ports of this machine and keep their data in
the system's temporary directory. It takes about ten seconds, and exits with 0 if no stale write was accepted.
`;

const STEP_TIMEOUT_MS = 120_000;

const [first] = process.argv.slice(2);
if (first === '--help' || first === '-h') console.log(HELP);
else if (first !== undefined) {
  console.error(`found ${JSON.stringify(first)}; allowed is --help`);
  process.exitCode = 2;
} else await onStage(STEP_TIMEOUT_MS, async (stage) => (await Story.begin(stage)).play());
