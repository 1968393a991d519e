import { refuseRenamedOption } from '../text/typo-detector.js';
import type { TestRunner } from './test-runner-interface.js';
import { broadcastCases } from './transport/broadcasts.js';
import { brokerCases } from './transport/broker.js';
import { clientCases } from './transport/clients.js';
import { deliveryCases } from './transport/delivery.js';
import { memberCases } from './transport/dynamic-membership.js';
import { deploymentCases } from './transport/end-to-end.js';
import { lifecycleCases } from './transport/lifecycle.js';
import { peerCases } from './transport/peers.js';
import { TransportCases } from './transport/transport-fixture.js';
import type { TransportUnderTest } from './transport-under-test.js';

/**
 * Conformance suite for a `Transport`. Registers a `describe` block with tests of the rules that the transport must follow. For a driver,
 * `transportDriverUnderTest` creates the second argument. The author of a transport writes one file:
 *
 *     import { transportSuite } from '@synod/core/testing';
 *     import { describe, it } from 'vitest';
 *
 *     transportSuite({ describe, it }, { name: 'mine', capabilities: {}, create: async ({ nodes }) => new MyNetwork(nodes) });
 *
 * The network may lose, duplicate, delay and reorder frames, so tests resend frames until they arrive. The network must not modify a frame
 * or deliver one that was never sent.
 */
export const transportSuite = (runner: TestRunner, subject: TransportUnderTest): void => {
  refuseRenamedOption('transportSuite', subject, 'patience', 'timeout');
  runner.describe(`the transport ${subject.name}`, () => {
    const transportCases = new TransportCases(runner, subject);
    deliveryCases(transportCases);
    lifecycleCases(transportCases);
    peerCases(transportCases);
    clientCases(transportCases);
    memberCases(transportCases);
    brokerCases(transportCases);
    broadcastCases(transportCases);
    deploymentCases(transportCases);
  });
};
