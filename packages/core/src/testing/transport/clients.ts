import { check } from '../assertions.js';
import { bytesOf } from '../test-bytes.js';
import type { TransportEventRecorder } from './transport-event-recorder.js';
import type { TransportCases, TransportFixture } from './transport-fixture.js';

/** Checks that a client's request reaches the node, and that the reply returns over the connection that the client opened. */
const checkRequestReply = async (
  fixture: TransportFixture,
  client: TransportEventRecorder,
  node: TransportEventRecorder,
  rule: string,
): Promise<void> => {
  const question = fixture.uniqueText(client, node.node);
  const answer = fixture.uniqueText(node, client.node);
  const sendRequest = () => void client.transport.send(node.node, bytesOf(question));
  await fixture.waiter.until(
    `${rule}: ${node.node} receives a frame from the client ${client.node}`,
    () => node.hasReceived(question),
    sendRequest,
  );
  await fixture.waiter.until(
    `${rule}: the client ${client.node} receives the reply of ${node.node}`,
    () => client.hasReceived(answer),
    () => {
      sendRequest();
      node.transport.send(client.node, bytesOf(answer));
    },
  );
};

/** Registers the transport conformance tests for clients, which are nodes outside the topology. */
export const clientCases = (transportCases: TransportCases): void => {
  if (!transportCases.subject.capabilities.clients) return;
  const nodes = ['a', 'b'];

  transportCases.addTest(
    'accepts a client without a port, and delivers replies to it',
    { nodes, clients: ['shop', 'till'] },
    async (fixture) => {
      const [a, b, shop, till] = await fixture.startNodes('a', 'b', 'shop', 'till');
      for (const client of [shop, till]) for (const node of [a, b]) await checkRequestReply(fixture, client, node, 'a client is answered');
      await fixture.checkBothWays(a, b, 'beside clients, nodes reach each other');
      const foreign = [shop, till].find(({ node, received }) =>
        received.some((frame) => !new TextDecoder().decode(frame).includes(` to ${node},`)),
      );
      check(foreign === undefined, `${foreign?.node} received the reply to another client`);
    },
  );

  transportCases.addTest(
    'delivers replies to a client from a node that it has not contacted',
    { nodes, clients: ['shop'] },
    async (fixture) => {
      const [a, b, shop] = await fixture.startNodes('a', 'b', 'shop');
      await checkRequestReply(fixture, shop, a, 'a client is answered by the node that it asked');
      await fixture.checkReaches(b, shop, 'a client is answered by another');
      await fixture.stop(b);
      await fixture.checkReaches(await fixture.startNode('b'), shop, 'a client is answered by another that has started again');
    },
  );

  transportCases.addTest('accepts a client that started before the nodes', { nodes, clients: ['shop'] }, async (fixture) => {
    const shop = await fixture.startNode('shop');
    shop.transport.send('a', bytesOf('too early'));
    const a = await fixture.startNode('a');
    await checkRequestReply(fixture, shop, a, 'a client that came first is answered');
  });

  transportCases.addTest(
    'lets a client reconnect under its name, and keeps working without it',
    { nodes, clients: ['shop'] },
    async (fixture) => {
      const [a, b] = await fixture.startNodes('a', 'b');
      for (let incarnation = 1; incarnation <= 3; incarnation++) {
        const shop = await fixture.startNode('shop');
        await checkRequestReply(fixture, shop, a, `incarnation ${incarnation} of a client is answered`);
        await fixture.stop(shop);
        const heard = shop.received.length;
        for (let i = 0; i < 10; i++) a.transport.send('shop', bytesOf('are you there?'));
        await fixture.checkBothWays(a, b, 'a client that is gone does not block the nodes');
        check(shop.received.length === heard, 'a client that was stopped received a frame');
      }
    },
  );

  transportCases.addTest('lets a client reach a node that starts again', { nodes, clients: ['shop'] }, async (fixture) => {
    const shop = await fixture.startNode('shop');
    for (let incarnation = 1; incarnation <= 3; incarnation++) {
      const a = await fixture.startNode('a');
      await checkRequestReply(fixture, shop, a, `incarnation ${incarnation} of a node answers a client`);
      await fixture.stop(a);
    }
  });
};
