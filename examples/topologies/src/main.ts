import { DEPLOYMENTS } from './deployments.ts';
import { describe } from './describe.ts';
import { runAndExit } from './node-process.ts';
import { runDeployment } from './run-deployment.ts';

const width = Math.max(...Object.keys(DEPLOYMENTS).map((name) => name.length));
const HELP = `Runs a deployment, each node a process over ZeroMQ with its data in files, and kills the nodes whose loss it tolerates.

Pass one of these deployments as the argument:

${Object.entries(DEPLOYMENTS)
  .map(([name, { about }]) => `  ${name.padEnd(width)}  ${about}`)
  .join('\n')}

Its nodes listen on free ports of this machine, and keep their data in the system's temporary directory. It exits after about ten
seconds.
`;

const args = process.argv.slice(2);
const [name = '--help'] = args;
const deployment = Object.hasOwn(DEPLOYMENTS, name) ? DEPLOYMENTS[name] : undefined;
if (args.includes('--help') || args.includes('-h') || args.length === 0) console.log(HELP);
else if (deployment === undefined || args.length > 1) {
  console.error(`found ${JSON.stringify(args.join(' '))}; expected one of ${Object.keys(DEPLOYMENTS).join(', ')}, or --help`);
  process.exitCode = 2;
} else {
  console.log(describe(name, deployment));
  await runAndExit((directory) => runDeployment(name, deployment, directory));
}
