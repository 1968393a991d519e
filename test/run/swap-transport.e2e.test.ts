import { newCurveKeys } from '@synod/transport-zmq';
import { expect, test } from 'vitest';
import { CLIENT, SECURED_TRANSPORTS } from '../matrix/secured-transports.js';
import { freePorts } from '../support/machine.js';
import { runningNatsServer } from '../support/nats-server.js';
import { ProcessCluster } from '../support/process-cluster.js';
import { bundleOf, type Program } from '../support/program.js';

const PROGRAM = bundleOf('swapping');
const CLI = bundleOf('synod');
const IDS = ['a', 'b', 'c'];
/** Node c joins later, so no configuration has its addresses. */
const FOUNDERS = ['a', 'b'];
const POLL = { timeout: 120_000, interval: 100 };

const byId = <T>(ids: readonly string[], value: (id: string) => T): Record<string, T> =>
  Object.fromEntries(ids.map((id) => [id, value(id)]));
const writesOf = ({ output }: Program) =>
  [...output.matchAll(/^wrote (\d+) in (\d+) ms$/gm)].map(([, total, ms]) => ({ total: Number(total), ms: Number(ms) }));

/** Runs members and a client that keep writing. */
const writersIn = (cluster: ProcessCluster, secret = {}) => {
  const operatorOf = (id: string) => `127.0.0.1:${cluster.clientPort(id)}`;
  /** Every process so far. Its index is the key of its actor. */
  const programs: Program[] = [];
  const running = new Map<string, Program>();
  const spawn = (id: string, settings: object, env = {}): Program => {
    const program = cluster.spawn([process.execPath, PROGRAM, JSON.stringify({ ...settings, key: `${programs.length}` })], env);
    programs.push(program);
    running.set(id, program);
    return program;
  };
  const stop = async (program: Program | undefined): Promise<void> => {
    if (program !== undefined) expect(await program.kill('SIGTERM'), program.output).toBe(0);
  };

  const loadOnceReady = async (id: string, program: Program): Promise<void> => {
    await program.prints('has started');
    const readiness = () =>
      fetch(`http://${operatorOf(id)}/readyz`).then(async (response) => `${response.status} ${await response.text()}`);
    await expect.poll(readiness, POLL).toMatch(/^200/);
    program.child.kill('SIGUSR2');
    await program.prints('wrote 1 ');
  };
  const why = async (): Promise<string> =>
    (await cluster.spawn([process.execPath, CLI, 'why', '--at', IDS.map(operatorOf).join()], secret).ending())[1];
  const checkWrites = async (killed: Program): Promise<void> => {
    // A failed call ends its process with an error, which `stop` reports.
    const client = running.get(CLIENT)!;
    const acknowledged = programs.map((program) => writesOf(program).length);
    client.child.kill('SIGUSR2');
    await client.prints(/^totals .*\n/m);
    const totals: number[] = JSON.parse(/^totals (.*)$/m.exec(client.output)![1]!);
    for (const [i, program] of programs.entries()) {
      expect(writesOf(program).filter(({ total }, n) => total !== n + 1)).toEqual([]);
      expect(totals[i]).toBeGreaterThanOrEqual(acknowledged[i]!);
      if (!program.isRunning) expect(totals[i]).toBeLessThanOrEqual(acknowledged[i]! + (program === killed ? 1 : 0));
    }
    expect([...running.values()].filter(({ isRunning }) => !isRunning)).toEqual([]);
  };
  return { programs, running, spawn, stop, operatorOf, loadOnceReady, why, checkWrites };
};

test('durable actors and a client move from TCP to NATS to ZeroMQ with CURVE, through a kill and a rollback', { timeout: 900_000 }, async ({
  annotate,
}) => {
  const nats = { servers: (await runningNatsServer('max_payload: 4MB')).url, maxFrameBytes: 4 << 20 };
  const cluster = await ProcessCluster.open();
  const tcp = await SECURED_TRANSPORTS.tcp(cluster, 'synod');
  const endpoints = (await freePorts(2 * IDS.length)).map((port) => `tcp://127.0.0.1:${port}`);
  const zmqAt = byId(IDS, () => ({ bind: endpoints.pop(), clientBind: endpoints.pop() }));
  const keys = byId([...IDS, CLIENT], () => newCurveKeys());
  const curveOf = (id: string) => ({ secretKey: keys[id]!.secretKey, nodes: byId(IDS, (each) => keys[each]!.publicKey) });
  const { programs, running, spawn, stop, operatorOf, loadOnceReady, why, checkWrites } = writersIn(cluster);

  let route = { from: 'tcp', to: 'nats' };
  const restart = async (id: string, step: number): Promise<void> => {
    await stop(running.get(id));
    const known = FOUNDERS.includes(id) ? FOUNDERS : [id];
    const zmq = {
      ...zmqAt[id],
      peers: byId(known, (each) => zmqAt[each]!.bind),
      curve: { ...curveOf(id), clients: [keys[CLIENT]!.publicKey] },
    };
    const program = spawn(
      id,
      { ...route, step, options: { nats, zmq } },
      {
        KUBERNETES_SERVICE_HOST: '',
        SYNOD_NODE: id,
        SYNOD_PEERS: FOUNDERS.map((each) => (route.from === 'tcp' ? `${each}=${cluster.peerUrl(each)}` : each)).join(),
        SYNOD_ADDRESS: cluster.peerUrl(id),
        SYNOD_DATA: cluster.directory,
        SYNOD_OPERATOR: operatorOf(id),
        SYNOD_AUTO_JOIN: 'true',
        ...(route.from === 'tcp' && tcp.variables),
      },
    );
    await loadOnceReady(id, program);
  };
  const rollOut = async (step: number): Promise<void> => {
    for (const id of IDS) await restart(id, step);
  };
  const moveClient = async (to: string, seed: string | undefined): Promise<void> => {
    const previous = running.get(CLIENT);
    await spawn(CLIENT, {
      self: CLIENT,
      to,
      join: [seed],
      options: { tcp: tcp.optionsOf(CLIENT), nats, zmq: { curve: curveOf(CLIENT) } },
    }).prints('wrote 1 ');
    await stop(previous);
  };

  await Promise.all(FOUNDERS.map((id) => restart(id, 0)));
  await restart('c', 0);
  await moveClient('tcp', cluster.peerUrl('a'));
  await rollOut(1);
  await restart('a', 2);
  const diagnosis = await why();
  expect(diagnosis).toContain('a is at step 2 of 3 from TCP with TLS to NATS; b and c are at step 1 of 3');
  expect(diagnosis).not.toContain('cannot communicate');
  const killed = running.get('b')!;
  running.delete('b');
  await killed.kill();
  for (const id of ['b', 'c']) await restart(id, 2);
  await moveClient('nats', 'a');
  await rollOut(3);

  route = { from: 'nats', to: 'zmq' };
  await rollOut(1);
  await moveClient('zmq', zmqAt.a!.clientBind);
  await rollOut(2);
  for (const step of [3, 2]) await restart('c', step);
  await rollOut(3);

  await checkWrites(killed);
  await annotate(`longest pause of each process: ${programs.map((each) => Math.max(...writesOf(each).map(({ ms }) => ms))).join(' ')}`);
  const durations = programs.flatMap(writesOf).map(({ ms }) => ms);
  await annotate(`${durations.length} writes, longest pause ${Math.max(...durations)} ms`);
});

test('variables alone move members and a client from TCP to NATS to ZeroMQ, with one rolling restart each', { timeout: 900_000 }, async ({
  annotate,
}) => {
  const nats = await runningNatsServer('authorization { token: "nats-token" }');
  const cluster = await ProcessCluster.open();
  const secret = { SYNOD_SECRET: '0123456789abcdef'.repeat(2) };
  const { programs, running, spawn, stop, operatorOf, loadOnceReady, why, checkWrites } = writersIn(cluster, secret);
  // With a host each, the members can share their ports, and so the offsets to free ones.
  const [port, ...zmqPorts] = await freePorts(3);
  const addressOf = (id: string) => `127.0.0.${IDS.indexOf(id) + 1}:${port}`;
  const shared = { ...secret, KUBERNETES_SERVICE_HOST: '', SYNOD_PEERS: FOUNDERS.map((id) => `${id}=${addressOf(id)}`).join() };
  const natsLogin = { SYNOD_NATS_URL: nats.url, SYNOD_NATS_TOKEN: 'nats-token' };
  const toNats = { SYNOD_TRANSPORT: 'nats', SYNOD_TRANSPORT_FROM: 'tcp', ...natsLogin };
  const zmq = { SYNOD_TRANSPORT: 'zmq', SYNOD_ZMQ_PORT_OFFSETS: zmqPorts.map((each) => each - port!).join() };
  const toZmq = { ...zmq, SYNOD_TRANSPORT_FROM: 'nats', ...natsLogin };

  const restart = async (id: string, variables: object): Promise<void> => {
    await stop(running.get(id));
    const own = { SYNOD_NODE: id, SYNOD_ADDRESS: addressOf(id), SYNOD_OPERATOR: operatorOf(id), SYNOD_DATA: cluster.directory };
    await loadOnceReady(id, spawn(id, { step: 0 }, { ...shared, ...own, SYNOD_AUTO_JOIN: 'true', ...variables }));
  };
  const restartClient = async (variables: object): Promise<void> => {
    const previous = running.get(CLIENT);
    await spawn(CLIENT, { self: CLIENT }, { ...shared, ...variables }).prints('wrote 1 ');
    await stop(previous);
  };

  await Promise.all(FOUNDERS.map((id) => restart(id, {})));
  await restart('c', {});
  await restartClient({});
  await restart('c', toNats);
  expect(await why()).toContain('Next: restart a and b with the settings that swap TCP for NATS');
  for (const variables of [toNats, {}, toNats]) await restart('a', variables);
  await restart('b', toNats);
  await expect.poll(why, POLL).toContain('Next: restart these clients on NATS');
  await restartClient(toNats);

  await restart('a', toZmq);
  const killed = running.get('b')!;
  running.delete('b');
  await killed.kill();
  for (const id of ['b', 'c']) await restart(id, toZmq);
  await restartClient(toZmq);
  await nats.kill();
  await restart('c', toZmq);
  await restart('a', zmq);
  await checkWrites(killed);
  const durations = programs.flatMap(writesOf).map(({ ms }) => ms);
  await annotate(`${durations.length} writes, longest pause ${Math.max(...durations)} ms`);
});
