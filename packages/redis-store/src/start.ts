import { chosenDeployment } from './chosen-deployment.js';
import { LocalStore } from './cluster/local-store.js';
import { readConfig } from './config.js';
import { defaultConfig } from './default-config.js';
import { DEPLOYMENT_VARIABLES } from './environment-config.js';
import { withSecuritySettings } from './environment-guards.js';
import { gettingStartedText } from './operator/getting-started.js';
import { exitOnBrokenPipe, exitWithError, ignoreOutputErrors, onlyOptions } from './program.js';

const HELP = `Starts all nodes of the replicated store on this machine, and stays up until Ctrl-C.

  redis-store start [OPTIONS]     or, in a clone of the repository: npm start [-- OPTIONS]

  --config FILE        the deployment (see redis-store node --help); unless given: three nodes, a, b and c,
                       Redis on ports 7001 to 7003 or, if somebody has these, the next free ones; data below .synod/
  --port N             Redis on ports N to N+2; the nodes talk to each other a hundred above, and answer
                       operators three hundred above
  --protocol multi-paxos
                       by what they agree: multi-paxos, or fast-paxos or epaxos, which have data of their own
  --transport tcp      what those three talk over: tcp, zmq or nats; unless given what they did before, and TCP at first
  --servers URL,URL    of NATS; unless given a nats-server is started, on a free port
  --storage file       where they keep their data: file, level, or memory
  --verbose            tells what the nodes tell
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

exitOnBrokenPipe();
try {
  const { verbose, help, ...choice } = onlyOptions(OPTIONS);
  if (help) console.log(HELP);
  else {
    const ignored = DEPLOYMENT_VARIABLES.filter((name) => process.env[name]?.trim());
    if (ignored.length > 0)
      console.error(`ignoring ${ignored.join(', ')}: only "redis-store node" reads its deployment from the environment`);
    const file = await chosenDeployment(choice, '.synod');
    const described = file === undefined ? defaultConfig() : readConfig(file);
    // Apply the security settings from the environment, as each node will.
    const config = withSecuritySettings(described, described.nodes[0]!, process.env);
    console.log(`starting ${config.nodes.map(({ id }) => `node ${id}`).join(', ')}`);
    ignoreOutputErrors();
    const store = new LocalStore(config, file, verbose);
    for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => void store.stop(0));
    await store.run((listening) => gettingStartedText(config, listening));
  }
} catch (error) {
  exitWithError(error);
}
