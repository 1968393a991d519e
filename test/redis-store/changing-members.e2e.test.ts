import { expect, test } from 'vitest';
import { NATS_FRAME_BYTES } from '../../packages/redis-store/src/node-components.js';
import { runningNatsServer } from '../support/nats-server.js';
import { ProcessCluster } from '../support/process-cluster.js';
import { byTier } from '../support/tier.js';
import { WriteLoad } from './support/write-load.js';

const WRITERS = byTier(4, 8);
const WRITES_PER_STEP = byTier(50, 2_000);
/** The errors of `members.js` whose remedy is to ask another node. */
const NODE_IS_GONE = /cannot connect to|no response from|stopped responding|does not answer/;

test.each(['zmq', 'tcp', 'nats'] as const)(
  'no acknowledged write is lost when members change over %s while nodes are killed and paused',
  async (transport) => {
    const servers = transport === 'nats' && [(await runningNatsServer(`max_payload: ${NATS_FRAME_BYTES}`)).url];
    const cluster = await ProcessCluster.start({ config: { transport, ...(servers && { servers }) } });
    let members = cluster.ids;
    const load = new WriteLoad(cluster);
    const join = (id: string, seed: string) =>
      cluster.start(id, '--config', cluster.writeConfig(`${id}.json`, {}, [id]), '--join', servers ? seed : cluster.peerUrl(seed));
    const change = async (...words: readonly string[]): Promise<string> => {
      for (let attempt = 0; ; attempt++) {
        const port = cluster.clientPort(members[attempt % members.length]!);
        const [code, output] = await cluster.program('members.js', '-p', String(port), ...words).ending();
        if (code === 0) return output;
        expect(output).toMatch(NODE_IS_GONE);
      }
    };
    const besideWrites = (step: () => Promise<void>) => Promise.all([load.write(WRITERS, WRITES_PER_STEP), step()]);
    const write = () => load.write(WRITERS, WRITERS);
    await write();

    // A node loses its disk, and is paused while it is readmitted.
    await besideWrites(async () => {
      await cluster.destroy('b');
      await cluster.start('b');
    });
    const replaced = change('replace', 'b');
    await cluster.pause('b', write);
    await besideWrites(async () => expect(await replaced).toContain('done: b is a member with its current data'));

    // The leader is killed after the new members are chosen, and before the change completes.
    await Promise.all([join('d', 'a'), join('e', 'c')]);
    members = [...members, 'd', 'e'];
    load.useNodes(members);
    const added = change('add', 'd', 'e');
    let leader = '';
    await besideWrites(async () => {
      await cluster.node('d').prints('now has these members: a, b, c, d, e');
      leader = await cluster.leader();
      await cluster.kill(leader);
    });
    await write();
    await besideWrites(async () => {
      await (cluster.ids.includes(leader) ? cluster.start(leader) : join(leader, 'c'));
      expect(await added).toContain('done: d, e are members');
    });

    // The leader and one more node are removed, and a new member is killed meanwhile.
    const leaving = [...new Set([await cluster.leader(), 'a', 'b'])].slice(0, 2);
    await besideWrites(async () => {
      const removed = change('remove', ...leaving);
      const staying = ['e', 'd'].find((id) => !leaving.includes(id))!;
      await cluster.kill(staying);
      await join(staying, 'c');
      expect(await removed).toContain('can be shut down');
      load.useNodes(members.filter((id) => !leaving.includes(id)));
      for (const id of leaving) await cluster.destroy(id);
    });

    await write();
    await load.verify();
  },
);
