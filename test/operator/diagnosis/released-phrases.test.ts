import type { GroupStatus, NodeStatus } from '@synod/core';
import { legacyText } from '@synod/core/internal/text';
import type { ConnectionDiagnosis } from '@synod/core/text';
import { alreadyRunningError, DROP_REASONS } from '@synod/core/transport';
import { describe, expect, test } from 'vitest';
import { noVoteReason } from '../../../packages/core/src/consensus/membership/no-vote-reason.js';
import { findingsOf } from '../../../packages/operator/src/diagnosis/diagnosis.js';
import type { OperatorStatus } from '../../../packages/operator/src/status/status.js';
import { eventText } from '../../../packages/operator/src/text/event-text.js';
import { viewOf } from '../../../packages/operator/src/view/cluster-view.js';
import { explainConnectFailure } from '../../../packages/transport-tcp/src/connect-failure.js';
import { checkRefusal, PREFIX_BYTES, readHello, WireError, writeRefusal } from '../../../packages/transport-tcp/src/wire.js';
import { counters } from '../../support/counters.js';
import { VirtualCluster } from '../../support/virtual-cluster.js';

const TIME = 1_000_000;

let cachedStatus: NodeStatus | undefined;
/** Returns the status of node a in a cluster of three, of which only the given nodes have started. */
const statusWith = (started?: readonly string[]): NodeStatus =>
  new VirtualCluster({ parts: [counters] }).startAll(started).node('a').status();

/** The status of a node in a healthy cluster, which is started only once. */
const healthyStatus = (): NodeStatus => (cachedStatus ??= statusWith());

/** Returns the findings for a cluster in which only node a responds, without the parts that quote the node's own text. */
const conclusions = (changed: Partial<OperatorStatus>) => {
  const status = { ...healthyStatus(), time: TIME, ...changed } as OperatorStatus;
  const view = viewOf([{ place: { host: 'a', port: 7300, text: 'a:7300' }, clock: { least: 0, most: 0 }, status }]);
  return findingsOf(view).map(({ code, weight, advice, nodes }) => ({ code, weight, advice, nodes }));
};

const inGroup = (status: Partial<GroupStatus>): Partial<OperatorStatus> => ({ groups: { counters: { roles: ['acceptor'], ...status } } });

const disconnected = (text: string, diagnosis?: ConnectionDiagnosis): Partial<OperatorStatus> => ({
  peers: { b: 'connected', c: 'disconnected' },
  whyDisconnected: { c: text },
  disconnectDiagnoses: diagnosis === undefined ? {} : { c: diagnosis },
});

const warned = (status: string) => (reason: string, diagnosis?: ConnectionDiagnosis) => ({
  warnings: [{ event: 'transport', status, reason, at: TIME, ...(diagnosis && { diagnosis }) }],
});

describe('synod why draws the same conclusions from a code with any text as from the text of an older release', () => {
  const REWORDED = 'reworded';
  const same = (old: Partial<OperatorStatus>, coded: Partial<OperatorStatus>, neither: Partial<OperatorStatus>): void => {
    expect(conclusions(coded)).toEqual(conclusions(old));
    expect(conclusions(neither)).not.toEqual(conclusions(old));
  };

  test.each([
    ['b may not vote, because of lost data', 'VOTERS_LOST_DATA'],
    ['waiting for c, which has never been here with this group: the first start needs every voting node once', 'AWAITING_BOOTSTRAP'],
  ] as const)('obstacle: %s', (text, code) => {
    const away = disconnected('nobody answers at c:7101');
    same(
      { ...away, ...inGroup({ obstacle: text }) },
      { ...away, ...inGroup({ obstacle: REWORDED, obstacleDiagnosis: { code, nodes: ['c'] } }) },
      { ...away, ...inGroup({ obstacle: text, obstacleDiagnosis: { code: 'UNAVAILABLE' } }) },
    );
  });

  test('no vote', () => {
    const noVote = 'the others know it by other data, which were lost or replaced';
    same(
      inGroup({ noVote }),
      inGroup({ noVote: REWORDED, noVoteDiagnosis: { code: 'DATA_REPLACED' } }),
      inGroup({ noVote, noVoteDiagnosis: { code: 'REMOVED' } }),
    );
  });

  test.each([
    ['it is of another cluster', 'OTHER_CLUSTER'],
    ['it does not speak synod-tcp/2: another program is there, or a node with another transport', 'OTHER_PROTOCOL'],
    ['no trust between this node and c:7101: CERT_HAS_EXPIRED', 'TLS_UNTRUSTED'],
    ['whoever is at c:7101 does not use TLS, and this node does', 'TLS_MISMATCH'],
  ] as const)('disconnect: %s', (text, code) => same(disconnected(text), disconnected(REWORDED, { code }), disconnected(REWORDED)));

  test.each([
    ['refused', 'node b already runs at b:7101, and goes on; this one is refused', { code: 'DUPLICATE_NODE', node: 'b', at: 'b:7101' }],
    ['refused', 'from 10.0.0.3: no certificate that this node believes', { code: 'TLS_UNTRUSTED' }],
  ] as const)('warning: %s %s', (status, text, diagnosis) =>
    same(warned(status)(text), warned(status)(REWORDED, diagnosis), warned(status)(REWORDED)),
  );

  test('preemption', () => {
    const old = eventText({ event: 'stepped down', reason: 'preempted by 2:3.c' });
    expect(eventText({ event: 'stepped down', reason: REWORDED, preemptedBy: 'c' })).toBe(old);
  });
});

describe('messages have a code, and keep the phrases that a released synod why matches', () => {
  test('obstacles', () => {
    const { obstacle = '', obstacleDiagnosis } = statusWith(['a', 'b']).groups.counters as GroupStatus;
    expect(obstacleDiagnosis).toEqual({ code: 'AWAITING_BOOTSTRAP', nodes: ['c'] });
    expect(legacyText.obstacle(obstacle)).toBe('AWAITING_BOOTSTRAP');
    expect(statusWith().groups.counters).not.toHaveProperty('obstacleDiagnosis');
  });

  test('a node with replaced data', () => {
    const newest = { era: 1, members: [{ node: 'b', roles: ['acceptor'], data: 'old' }] };
    const membership = { newest, settled: { era: 1, floor: 1 } } as unknown as Parameters<typeof noVoteReason>[0];
    const { text, diagnosis } = noVoteReason(membership, { self: { node: 'b', group: 'kv', role: 'acceptor' }, generation: 'new' }, false);
    expect([diagnosis, legacyText.noVote(text)]).toEqual([{ code: 'DATA_REPLACED' }, { code: 'DATA_REPLACED' }]);
    expect(legacyText.withoutMemberAdvice(text)).not.toContain('members.change');
  });

  const helloError = (hello: string): WireError => {
    try {
      readHello(Buffer.from(hello), 'shop');
    } catch (error) {
      if (error instanceof WireError) return error;
    }
    throw new Error('the hello was accepted');
  };

  test.each([
    ['NO_RESPONSE', undefined],
    ['TLS_UNTRUSTED', Object.assign(new Error('expired'), { code: 'CERT_HAS_EXPIRED' })],
    ['TLS_MISMATCH', Object.assign(new Error('wrong version number'), { code: 'ERR_SSL_WRONG_VERSION_NUMBER' })],
    ['OTHER_CLUSTER', helloError('synod-tcp/2\nc\nnode\nbank')],
    ['OTHER_PROTOCOL', helloError('GET / HTTP/1.1')],
  ])('a failed TCP connection: %s', (code, error) => {
    const { reason, diagnosis } = explainConnectFailure(
      error,
      { host: 'c', port: 7101 },
      { taken: false, silent: false, credential: 'plaintext' },
    );
    expect(diagnosis?.code).toBe(code);
    expect(legacyText.disconnect(reason)).toEqual(diagnosis);
  });

  test('the refusal of a duplicate node, which is sent to the peer', () => {
    expect(legacyText.warning(alreadyRunningError('b', 'b:7101').message)).toEqual({ code: 'DUPLICATE_NODE', node: 'b', at: 'b:7101' });
  });
});

test('a recommended membership change becomes a command', () => {
  const text = "remove them: node.members.change({ remove: ['b', 'c'] }). Then upgrade again";
  expect(legacyText.withMemberCommands(text, (change, nodes) => `${change} ${nodes.join(' ')}`)).toBe(
    'remove them: remove b c. Then upgrade again',
  );
});

test.each(Object.values(DROP_REASONS))('the reason "$text" has the same code if a transport gives only its text', ({ text, diagnosis }) => {
  expect(legacyText.drop({ reason: text })).toEqual(diagnosis);
});

test('a TCP refusal carries its diagnosis whatever its text, and older nodes still recognize it', () => {
  const diagnosis = { code: 'DUPLICATE_NODE', node: 'b', at: '[::1]:7101' } as const;
  const frameOf = (reason: string) => writeRefusal(reason, diagnosis).subarray(PREFIX_BYTES);
  expect(() => checkRefusal(frameOf('reworded'))).toThrow(expect.objectContaining({ message: 'reworded', diagnosis }));
  expect(legacyText.warning(frameOf(alreadyRunningError('b', diagnosis.at).message).toString())).toEqual(diagnosis);
  expect(() => checkRefusal(Buffer.from('synod-tcp/2 refused: no code'))).toThrow(/^no code$/);
});
