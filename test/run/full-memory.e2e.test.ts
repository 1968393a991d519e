import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { runningNatsServer } from '../support/nats-server.js';
import { ProcessCluster } from '../support/process-cluster.js';
import type { Program } from '../support/program.js';
import { byTier } from '../support/tier.js';

const PROGRAM = fileURLToPath(new URL('./full-memory-program.mjs', import.meta.url));

const TCP = { TRANSPORT: 'tcp' };
const SETUPS = byTier([TCP], [TCP, { TRANSPORT: 'zmq' }, { TRANSPORT: 'nats' }, { ...TCP, THREADS: 'one' }]);

/** Goes into the messages of the assertions, because CI prints these at once, but the console only after all tests. */
const lastOutputOf = (servers: readonly Program[]): string => servers.map(({ output }) => output.slice(-1000)).join('\n');

test.each(SETUPS)('with %o, servers survive clients that write until they are refused, and resume after a deletion', async (setup) => {
  const processes = await ProcessCluster.open();
  const { ids, directory } = processes;
  // The smallest budget, plus room for a worker's heap. The heap limit has the factor of `docs/performance.md`, without its 400 MiB.
  const budgetMib = 'THREADS' in setup ? 96 : 64;
  const heapFlag = `--max-old-space-size=${2.5 * budgetMib}`;
  const peersAt = (portOf: (id: string) => number) => ids.map((id) => `${id}=127.0.0.1:${portOf(id)}`).join(',');
  const variables = {
    ...setup,
    ...(setup.TRANSPORT === 'nats' && { NATS_URL: (await runningNatsServer()).url }),
    SYNOD_PEERS: peersAt((id) => processes.peerPort(id)),
  };
  const clientVariables = { ...variables, ...(setup.TRANSPORT === 'zmq' && { SYNOD_PEERS: peersAt((id) => processes.clientPort(id)) }) };
  const startServers = async () => {
    const own = { SYNOD_OPERATOR: '127.0.0.1:0', SYNOD_DATA: directory, SYNOD_MAXMEMORY: `${budgetMib}mb` };
    const command = [process.execPath, heapFlag, PROGRAM, 'serve'];
    const servers = ids.map((id) =>
      processes.spawn(command, { ...variables, ...own, SYNOD_NODE: id, CLIENT_PORT: String(processes.clientPort(id)) }, directory),
    );
    await Promise.all(servers.map((server) => server.prints('has started')));
    return servers;
  };
  const client = async (...args: string[]) => {
    const [code, output] = await processes.spawn([process.execPath, PROGRAM, ...args], clientVariables, directory).ending();
    expect(code, output).toBe(0);
    return JSON.parse(/^result (.*)$/m.exec(output)![1]!);
  };

  const servers = await startServers();
  const acknowledged: string[] = (await Promise.all([client('fill', 'one'), client('fill', 'two')])).flat();
  // Each write has 250 kB.
  expect(acknowledged.length, lastOutputOf(servers)).toBeGreaterThan(10);
  expect(acknowledged.length, lastOutputOf(servers)).toBeLessThan(4 * budgetMib);
  expect(servers.filter(({ isRunning }) => isRunning).length, lastOutputOf(servers)).toBe(3);

  await Promise.all(servers.map((server) => server.kill()));
  const restarted = await startServers();
  expect((await client('keys')).toSorted(), lastOutputOf(restarted)).toEqual(acknowledged.toSorted());
  expect(await client('clear'), lastOutputOf(restarted)).toEqual(['resumed']);
  expect(restarted.filter(({ isRunning }) => isRunning).length, lastOutputOf(restarted)).toBe(3);
});
