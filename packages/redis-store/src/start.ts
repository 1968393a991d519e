import { envFileMistakes, unknownVariablesWarning } from '@synod/core/internal/text';
import { NODE_VARIABLES } from '@synod/run/internal/settings';
import { ignoreOutputErrors, onlyOptions, runProgram } from './cli-helpers.js';
import { STOP_SIGNALS } from './cluster/graceful-stopper.js';
import { LocalClusterSupervisor } from './cluster/local-cluster-supervisor.js';
import { readConfig } from './config.js';
import { defaultConfig, localDataParent } from './default-config.js';
import { DEPLOYMENT_VARIABLES } from './environment-config.js';
import { SECURITY_VARIABLES, withSecuritySettings } from './environment-security.js';
import { gettingStartedText } from './operator/getting-started.js';
import { chosenDeployment } from './select-local-config.js';

const HELP = `Starts all nodes of the replicated store on this machine, and stays up until Ctrl-C.

  redis-store start [OPTIONS]     or, in a clone of the repository: npm start [-- OPTIONS]

  --config FILE        the deployment (see redis-store node --help). Default: three nodes, a, b and c, with
                       Redis on ports 7001 to 7003 or, if these are in use, the next free ones; data under .synod/
  --port N             Redis on ports N to N+2; the peer ports start at N+100, and the admin ports at N+300
  --protocol multi-paxos
                       consensus protocol: multi-paxos, fast-paxos or epaxos, each with its own data
  --transport tcp      transport between the three nodes: tcp, zmq or nats. Default: that of the last run, initially tcp
  --servers URL,URL    NATS servers on loopback. Default: starts a nats-server on a free port
  --storage file       storage backend: file, level or memory
  --verbose            prints the nodes' logs
  --help               this text
`;

const OPTIONS = {
  config: { type: 'string' },
  port: { type: 'string' },
  protocol: { type: 'string' },
  transport: { type: 'string' },
  servers: { type: 'string' },
  storage: { type: 'string' },
  verbose: { type: 'boolean', short: 'v', default: false },
  help: { type: 'boolean', short: 'h', default: false },
} as const;

await runProgram(async () => {
  const { verbose, help, ...choice } = onlyOptions(OPTIONS);
  if (help) return console.log(HELP);
  const ignored = DEPLOYMENT_VARIABLES.filter((name) => process.env[name]?.trim());
  if (ignored.length > 0)
    console.error(`ignoring ${ignored.join(', ')}: only "redis-store node" reads its deployment from the environment`);
  for (const { message } of envFileMistakes(process.env, [...NODE_VARIABLES, ...SECURITY_VARIABLES])) console.error(`warning: ${message}`);
  const warning = unknownVariablesWarning(process.env);
  // With --verbose, the nodes' own warnings are printed.
  if (warning !== undefined && !verbose) console.error(`warning: ${warning}`);
  const file = await chosenDeployment(choice, choice.config === undefined ? localDataParent() : '.');
  const described = file === undefined ? defaultConfig() : readConfig(file);
  // Apply the Redis password and TLS settings from the environment variables, so that this process sees the same configuration as the
  // nodes that it starts.
  const config = withSecuritySettings(described, described.nodes[0]!, process.env);
  console.log(`starting ${config.nodes.map(({ id }) => `node ${id}`).join(', ')}`);
  ignoreOutputErrors();
  const store = new LocalClusterSupervisor(config, file, verbose);
  for (const signal of [...STOP_SIGNALS, 'SIGHUP']) process.on(signal, () => void store.stop(0));
  await store.run((listening) => gettingStartedText(config, listening));
});
