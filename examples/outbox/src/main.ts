import { onStage } from '@synod/example-processes';
import { Story } from './story.ts';

const HELP = `One mail for each order, despite crashes: three nodes keep orders, and a mailer follows them.

  node examples/outbox/src/main.ts

It takes no options. Nodes and the mailer are separate processes, which listen on free ports of this machine and keep their data in
the system's temporary directory. No real mail is sent. It takes about ten seconds, and exits with 0 if each order got its mail.
`;

const STEP_TIMEOUT_MS = 120_000;

const [first] = process.argv.slice(2);
if (first === '--help' || first === '-h') console.log(HELP);
else if (first !== undefined) {
  console.error(`found ${JSON.stringify(first)}; allowed is --help`);
  process.exitCode = 2;
} else await onStage(STEP_TIMEOUT_MS, async (stage) => (await Story.begin(stage)).play());
