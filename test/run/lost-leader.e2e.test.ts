import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { runningNatsServer } from '../support/nats-server.js';
import { ProcessCluster } from '../support/process-cluster.js';
import type { Program } from '../support/program.js';

const PROGRAM = fileURLToPath(new URL('lost-leader-program.mjs', import.meta.url));
/** The calls that a client starts in 5 s. That is their deadline, and longer than any response timeout. */
const CALLS = 200;

/** Returns, for each call that has succeeded since `offset`, the leader that the client's status named at that time. */
const leadersOf = ({ output }: Program, offset = 0): string[] =>
  [...output.slice(offset).matchAll(/^served by (\w+)\n/gm)].map(([, leader]) => leader!);

test.each(['tcp', 'zmq', 'nats'])(
  'over %s, clients stay with the new leader while the old one hangs beside a witness',
  async (TRANSPORT) => {
    const cluster = await ProcessCluster.open();
    const peerAt = (id: string) => `127.0.0.1:${cluster.peerPort(id)}`;
    const clientBindAt = (id: string) => `127.0.0.1:${cluster.clientPort(id)}`;
    const shared = {
      TRANSPORT,
      ...(TRANSPORT === 'nats' && { NATS_URL: (await runningNatsServer()).url }),
      KUBERNETES_SERVICE_HOST: '',
      SYNOD_OPERATOR: '127.0.0.1:0',
      SYNOD_DATA: cluster.directory,
      SYNOD_ROLES: 'c=acceptor',
    };
    const spawn = (role: string, addressOf: (id: string) => string, variables: NodeJS.ProcessEnv = {}): Program => {
      const SYNOD_PEERS = cluster.ids.map((id) => `${id}=${addressOf(id)}`).join();
      return cluster.spawn([process.execPath, PROGRAM, role], { ...shared, SYNOD_PEERS, ...variables }, cluster.directory);
    };
    const [a, b] = cluster.ids.map((id) => spawn('member', peerAt, { SYNOD_NODE: id, CLIENT_BIND: clientBindAt(id) }));
    const clients = [1, 2].map(() => spawn('client', TRANSPORT === 'zmq' ? clientBindAt : peerAt));
    const named = () => clients.map((client) => leadersOf(client).at(-1)).join();
    await expect.poll(named).toMatch(/^([ab]),\1$/);
    const [lost, successor, leader] = named().startsWith('a') ? ['a', 'b', a!] : ['b', 'a', b!];

    // Unlike a kill, this leaves the connections open, so no transport reports the loss.
    leader.child.kill('SIGSTOP');
    await Promise.all(
      clients.map(async (client) => {
        const offset = client.output.length;
        // On a busy machine, a client may briefly suspect the successor too, and then names no leader.
        await expect.poll(() => leadersOf(client, offset).slice(-CALLS)).toEqual(Array(CALLS).fill(successor));
        const leaders = leadersOf(client, offset);
        expect(leaders.slice(leaders.indexOf(successor))).not.toContain(lost);
        expect(client.output).not.toContain('failed with');
      }),
    );
  },
);
