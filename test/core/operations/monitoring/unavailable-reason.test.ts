import { colocated } from '@synod/core';
import { describe, expect, test } from 'vitest';
import { unavailableReason } from '../../../../packages/core/src/operations/monitoring/unavailable-reason.js';

const topology = colocated(['a', 'b', 'c']);
const identity = (self: string) => ({ self, cluster: 'synod', topology });

describe('the reason why a group is unavailable', () => {
  test('combines the report of its roles, the disconnected peers and the cause of refused frames', () => {
    const peers = { b: 'disconnected', c: 'connected' } as const;
    const connections = { peers, whyDisconnected: { b: 'ECONNREFUSED' } };
    expect(unavailableReason(identity('a'), { obstacle: 'no node leads' }, connections, 'a frame of another cluster')).toBe(
      'no node leads; not connected to b (ECONNREFUSED); in the last 10 s, this node refused a frame: a frame of another cluster',
    );
  });

  test('lists the peers with a reason first, so that it does not seem to apply to the others', () => {
    const connections = { peers: { b: 'disconnected', c: 'disconnected' }, whyDisconnected: { c: 'ECONNREFUSED' } } as const;
    expect(unavailableReason(identity('a'), { obstacle: 'x' }, connections, undefined)).toBe('x; not connected to c (ECONNREFUSED), b');
  });

  test('names the current members, and not the initial ones', () => {
    const peers = { b: 'disconnected', d: 'disconnected' } as const;
    const status = { obstacle: 'no node leads', members: ['a', 'c', 'd'] };
    expect(unavailableReason(identity('a'), status, { peers }, undefined)).toBe('no node leads; not connected to d');
  });

  test('is undefined while there is a leader, even if peers are disconnected', () => {
    expect(unavailableReason(identity('a'), { leader: 'c', obstacle: 'x' }, { peers: { b: 'disconnected' } }, undefined)).toBeUndefined();
  });

  test('is set on a client only if it reaches no node', () => {
    const client = identity('elsewhere');
    expect(unavailableReason(client, {}, { peers: { a: 'disconnected', b: 'disconnected' } }, undefined)).toBe('not connected to a, b');
    expect(unavailableReason(client, {}, { peers: { a: 'connected', b: 'disconnected' } }, undefined)).toBeUndefined();
    expect(unavailableReason(client, {}, { peers: {} }, undefined)).toBeUndefined();
  });
});
