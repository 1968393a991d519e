import { onStage } from '@synod/example-processes';
import { play } from './story.ts';

const HELP = `A job queue that loses no job: BullMQ on three nodes of the store, which are killed in turn.

  node examples/job-queue/src/main.ts

It takes no options. Nodes, producer and workers are separate processes, which listen on free ports of this machine and keep their data
in the system's temporary directory. It takes about half a minute, and exits with 0 if every job was done.
`;

const STEP_TIMEOUT_MS = 180_000;

const [first] = process.argv.slice(2);
if (first === '--help' || first === '-h') console.log(HELP);
else if (first !== undefined) {
  console.error(`found ${JSON.stringify(first)}; allowed is --help`);
  process.exitCode = 2;
} else await onStage(STEP_TIMEOUT_MS, play);
