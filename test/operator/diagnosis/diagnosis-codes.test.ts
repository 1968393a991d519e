import type { GroupStatus, NodeStatus } from '@synod/core';
import { legacyText } from '@synod/core/internal/text';
import type { ConnectionDiagnosis } from '@synod/core/text';
import { alreadyRunningError } from '@synod/core/transport';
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

describe('synod why draws its conclusions from a code, whatever the text', () => {
  const TEXT = 'any text';
  const expectDifferent = (coded: Partial<OperatorStatus>, other: Partial<OperatorStatus>): void =>
    expect(conclusions(coded)).not.toEqual(conclusions(other));

  test.each(['VOTERS_LOST_DATA', 'AWAITING_BOOTSTRAP'] as const)('obstacle: %s', (code) =>
    expectDifferent(
      { ...disconnected(TEXT), ...inGroup({ obstacle: TEXT, obstacleDiagnosis: { code, nodes: ['c'] } }) },
      { ...disconnected(TEXT), ...inGroup({ obstacle: TEXT, obstacleDiagnosis: { code: 'UNAVAILABLE' } }) },
    ),
  );

  test('no vote', () =>
    expectDifferent(
      inGroup({ noVote: TEXT, noVoteDiagnosis: { code: 'DATA_REPLACED' } }),
      inGroup({ noVote: TEXT, noVoteDiagnosis: { code: 'REMOVED' } }),
    ));

  test.each(['OTHER_CLUSTER', 'OTHER_PROTOCOL', 'TLS_UNTRUSTED', 'TLS_MISMATCH'] as const)('disconnect: %s', (code) =>
    expectDifferent(disconnected(TEXT, { code }), disconnected(TEXT)),
  );

  test.each([{ code: 'DUPLICATE_NODE', node: 'b', at: 'b:7101' }, { code: 'TLS_UNTRUSTED' }] as const)('refusal: $code', (diagnosis) =>
    expectDifferent(warned('refused')(TEXT, diagnosis), warned('refused')(TEXT)),
  );

  test('preemption', () => expect(eventText({ event: 'stepped down', reason: TEXT, preemptedBy: 'c' })).toContain('c has a higher ballot'));
});

describe('messages have a code', () => {
  test('obstacles', () => {
    const { obstacleDiagnosis } = statusWith(['a', 'b']).groups.counters as GroupStatus;
    expect(obstacleDiagnosis).toEqual({ code: 'AWAITING_BOOTSTRAP', nodes: ['c'] });
    expect(statusWith().groups.counters).not.toHaveProperty('obstacleDiagnosis');
  });

  test('a node with replaced data', () => {
    const newest = { era: 1, members: [{ node: 'b', roles: ['acceptor'], data: 'old' }] };
    const membership = { newest, settled: { era: 1, floor: 1 } } as unknown as Parameters<typeof noVoteReason>[0];
    const { text, diagnosis } = noVoteReason(membership, { self: { node: 'b', group: 'kv', role: 'acceptor' }, generation: 'new' }, false);
    expect(diagnosis).toEqual({ code: 'DATA_REPLACED' });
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
    const { diagnosis } = explainConnectFailure(error, { host: 'c', port: 7101 }, { taken: false, silent: false, credential: 'plaintext' });
    expect(diagnosis?.code).toBe(code);
  });
});

test('a recommended membership change becomes a command', () => {
  const text = "remove them: node.members.change({ remove: ['b', 'c'] }). Then upgrade again";
  expect(legacyText.withMemberCommands(text, (change, nodes) => `${change} ${nodes.join(' ')}`)).toBe(
    'remove them: remove b c. Then upgrade again',
  );
});

test('a TCP refusal carries its diagnosis whatever its text', () => {
  const diagnosis = { code: 'DUPLICATE_NODE', node: 'b', at: '[::1]:7101' } as const;
  const frameOf = (reason: string) => writeRefusal(reason, diagnosis).subarray(PREFIX_BYTES);
  expect(() => checkRefusal(frameOf('reworded'))).toThrow(
    expect.objectContaining({ message: alreadyRunningError('b', diagnosis.at).message, diagnosis }),
  );
  expect(() => checkRefusal(Buffer.from('synod-tcp/2 refused: no code'))).toThrow(/^no code$/);
});
