import { afterEach, expect, test } from 'vitest';
import { NATS_FRAME_BYTES } from '../../packages/redis-store/src/node-components.js';
import { runningNatsServer } from '../support/nats-server.js';
import { ChangingCluster } from './support/changing-cluster.js';

let cluster: ChangingCluster;

afterEach(() => cluster.close());

test.each(['zmq', 'tcp', 'nats'] as const)(
  'no acknowledged write is lost when members change over %s while nodes are killed and paused',
  async (transport) => {
    cluster = await ChangingCluster.begin(
      transport,
      transport === 'nats' ? [(await runningNatsServer(`max_payload: ${NATS_FRAME_BYTES}`)).url] : undefined,
    );

    // A disk is lost, and the node that has a new one stands still while it is taken in.
    await cluster.lose('b');
    await cluster.start('b');
    const replaced = cluster.change('replace', 'b');
    await cluster.pause('b');
    expect(await replaced).toContain('done: b is a member with its current data');

    // The leader dies when the log has decided on the next members, and before those are at work.
    await Promise.all([cluster.start('d', 'a'), cluster.start('e', 'c')]);
    const added = cluster.change('add', 'd', 'e');
    await cluster.says('d', /now has these members: a, b, c, d, e/);
    const leader = await cluster.leader();
    await cluster.kill(leader);
    await cluster.serves();
    await cluster.start(leader);
    expect(await added).toContain('done: d, e are members');

    // The leader itself is let go, with one more; a newcomer dies meanwhile.
    const gone = [await cluster.leader(), 'a', 'b'].filter((id, at, all) => all.indexOf(id) === at).slice(0, 2);
    const removed = cluster.change('remove', ...gone);
    const stays = ['e', 'd'].find((id) => !gone.includes(id))!;
    await cluster.kill(stays);
    await cluster.start(stays, 'c');
    expect(await removed).toContain('can be shut down');
    for (const id of gone) await cluster.turnOff(id);

    for (const { what, ok, found } of await cluster.end()) expect(`${what}: ${ok ? 'yes' : found}`).toBe(`${what}: yes`);
  },
);
