import { check } from '../check.js';
import type { Probe } from './probe.js';
import type { TransportCases } from './transport-fixture.js';

/** Registers the transport conformance tests for peers that are absent, restart, stall or send invalid input. */
export const peerCases = (transportCases: TransportCases): void => {
  const nodes = ['a', 'b'];

  transportCases.rule('starts while its peers are absent, and reaches them once they come', { nodes: ['a', 'b', 'c'] }, async (trial) => {
    const a = await trial.up('a');
    for (let i = 0; i < 10; i++) for (const node of ['b', 'c']) a.transport.send(node, new Uint8Array(100));
    const b = await trial.up('b');
    await trial.meet(a, b, 'a peer that comes later is reached');
    const c = await trial.up('c');
    await trial.meet(a, c, 'a peer that comes later still is reached');
    await trial.meet(b, c, 'a peer that comes later still is reached');
  });

  transportCases.rule('reaches every new life of a peer', { nodes }, async (trial) => {
    const a = await trial.up('a');
    const lives: Probe[] = [];
    for (let life = 1; life <= 4; life++) {
      const b = await trial.up('b');
      await trial.meet(a, b, `incarnation ${life} of a peer is reached`);
      await trial.stop(b);
      a.transport.send('b', new Uint8Array(10));
      lives.push(b);
    }
    const heard = lives.map((probe) => probe.heard.length);
    const b = await trial.up('b');
    await trial.meet(a, b, 'the last incarnation of a peer is reached');
    check(
      lives.every((probe, i) => probe.heard.length === heard[i]),
      'an earlier incarnation of a node received a frame after its stop',
    );
  });

  transportCases.rule(
    'keeps a bounded queue for a peer that takes nothing, and delays nobody else',
    { nodes: ['a', 'b', 'c'] },
    async (trial) => {
      const resume = await trial.network.stall('c');
      const [a, b] = (await trial.ups('a', 'b')) as [Probe, Probe];
      await trial.meet(a, b, 'frames arrive');
      const size = Math.min(65_536, a.transport.capabilities.maxFrameBytes);
      const bound = 256 * 1024 * 1024;
      let taken = 0;
      let refused = false;
      const send = () => {
        if (a.transport.send('c', new Uint8Array(size))) taken += size;
        else refused = true;
      };
      for (let i = 1; !refused && !a.hasDropped('c') && taken < bound; i++) {
        send();
        // Check periodically that other peers are still served.
        if (i % 256 === 0) await trial.meet(a, b, 'a peer that reads nothing delays no other');
      }
      await trial.waiting.until(
        `the queue for a peer that reads nothing must be bounded: send returns false, or a drop is reported, before ${bound >> 20} MiB are queued`,
        () => refused || a.hasDropped('c'),
        send,
        () => `${taken >> 20} MiB were accepted`,
      );
      await trial.waiting.until('a drop is reported on status$', () => a.hasDropped('c'), send);
      await trial.meet(a, b, 'a peer that reads nothing, with a full queue, delays no other');
      await resume();
      const c = await trial.up('c');
      await trial.meet(a, c, 'the replacement of a peer that read nothing is reached');
    },
  );

  if (transportCases.subject.capabilities.tellsPeers)
    transportCases.rule('tells when a peer is connected, and when it is no more', { nodes }, async (trial) => {
      const a = await trial.up('a');
      for (let life = 1; life <= 2; life++) {
        const b = await trial.up('b');
        const again = () => void a.transport.send('b', new Uint8Array(1));
        await trial.waiting.until(`incarnation ${life} of a peer is reported as connected`, () => a.count('connected', 'b') >= life, again);
        await trial.meet(a, b, 'a peer that was reported as connected is reached');
        await trial.stop(b);
        await trial.waiting.until(`stop ${life} of a peer is reported as disconnected`, () => a.count('disconnected', 'b') >= life, again);
      }
    });

  if (transportCases.subject.strangers)
    transportCases.rule('goes on after a stranger sent it what no transport does', { nodes }, async (trial) => {
      const [a, b] = (await trial.ups('a', 'b')) as [Probe, Probe];
      await trial.meet(a, b, 'frames arrive');
      const { network } = trial;
      if (network.intrude === undefined) throw new Error('the subject declares `strangers`, but its network has no `intrude`');
      for (let i = 0; i < 3; i++) {
        await network.intrude('a');
        await trial.meet(a, b, 'after an unknown sender sent garbage, frames arrive');
      }
      const most = a.transport.capabilities.maxFrameBytes;
      const over = a.heard.find(({ length }) => length > most);
      check(over === undefined, `a frame of ${over?.length} bytes came in, over the limit of ${most}`);
    });
};
