import type { AcceptedDifference } from './differences.js';

/** The first eight digits of the last release's commit. */
export const PREVIOUS_RELEASE = '529466f9';

/** The results of that release that have been corrected since. */
export const ACCEPTED: readonly AcceptedDifference[] = [
  {
    file: 'test/transport-tcp/connection.slow.test.ts',
    name: 'connections above maxConnections are refused',
    now: 'Timeout has occurred',
    reason: 'Connections without a handshake used up the limit, which locked out the members. The limit now counts only clients.',
  },
  {
    file: 'test/core/node/catalog/changing-groups.slow.test.ts',
    name: 'a group added after a membership change starts with the members that it names, and takes part in later changes',
    now: "expected 'group jobs is new on this node and ha…' to match /group jobs is new on this node and ha…/",
    reason: 'The warning named a deprecated part, and members from one node alone. The list now appears once all members have answered.',
  },
  {
    file: 'test/operator/monitoring/alerts.e2e.test.ts',
    name: 'Prometheus reads the alert rules, and each has a case',
    now: 'expected [ +0, …(1) ] to deeply equal [ +0, StringContaining{…} ]',
    reason: 'The test counts the rules. No alert preceded the refusals of a full actor store, so three rules were added.',
  },
  {
    file: 'test/transport-nats/nats-transport.e2e.test.ts',
    name: 'whoIs reports why a node does not answer',
    now: "expected 'NOBODY_ANSWERS: cannot identify the n…' to be 'NOBODY_ANSWERS: cannot identify the n…' // Object.is equality",
    reason: 'The message claimed that the node is connected, which is false beside a wildcard subscriber. It now names that case too.',
  },
];
