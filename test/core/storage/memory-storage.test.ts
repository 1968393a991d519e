import { colocated, MemoryStorage, memoryStorage } from '@synod/core';
import type { Recovered } from '@synod/core/storage';
import type { Observable } from 'rxjs';
import { describe, expect, test } from 'vitest';
import { counters } from '../../support/counters.js';
import { follow } from '../../support/follow.js';
import { VirtualCluster } from '../../support/virtual-cluster.js';

describe('a memory storage', () => {
  test('is open to one node at a time, and belongs to the node that first opened it', () => {
    const storage = new MemoryStorage();
    const open = (node: string) => follow(storage.open({ cluster: 'synod', node, newGeneration: node }) as Observable<Recovered>);
    expect(open('a').value?.generation).toBe('a');
    expect(open('a').error).toMatchObject({ code: 'STORAGE_LOCKED' });
    storage.close();
    expect(open('b').error).toMatchObject({ code: 'FOREIGN_STORAGE' });
    expect(open('a').value?.generation).toBe('a');
  });

  test('acknowledges nothing before open, after an error or after close, and works again once reopened', () => {
    const storage = new MemoryStorage();
    const records = [{ role: 'g/acceptor', bytes: Uint8Array.of(1) }];
    const open = () => follow(storage.open({ cluster: 'synod', node: 'a', newGeneration: 'a' }) as Observable<Recovered>);
    expect(follow(storage.append(records)).error).toMatchObject({ code: 'STORAGE_NOT_OPEN' });
    open();
    expect(follow(storage.append(records)).completed).toBe(true);
    const broken = function* (): Generator<Uint8Array> {
      yield Uint8Array.of(1);
      throw new Error('no snapshot');
    };
    expect(follow(storage.checkpoint('g/acceptor', 1, broken())).error).toMatchObject({ message: 'no snapshot' });
    expect(follow(storage.append(records)).error).toMatchObject({ message: 'no snapshot' });
    storage.close();
    expect(follow(storage.append(records)).error).toMatchObject({ code: 'STORAGE_NOT_OPEN' });
    expect(open().value?.position).toBe(1);
    expect(follow(storage.append(records)).completed).toBe(true);
  });

  test('is free for the next start after a node failed to start', () => {
    const cluster = new VirtualCluster({ topology: colocated(['a']), parts: [counters] });
    cluster.start('a', { parts: [counters, memoryStorage()] });
    // This start opens the cluster's storage, and then finds the address in use.
    const occupant = cluster.node('a');
    expect(() => cluster.start('a', {})).toThrow(expect.objectContaining({ code: 'DUPLICATE_NODE' }));
    follow(occupant.stop$());
    expect(cluster.start('a').status().state).toBe('running');
  });
});
