import type { Address } from '@synod/core/consensus';
import { Subject } from 'rxjs';
import { describe, expect, test } from 'vitest';
import { piecesOf } from '../../../packages/core/src/actor/byte-chunks.js';
import { DurabilityGate, type JournalRecord, PendingWrites } from '../../../packages/core/src/actor/durability-gate.js';
import { Bench, bytes, handling, textMessage } from './harness.js';

/** An actor that persists on `p…`, sends to the other node on `s…`, and does both, in that order, on `b…`. */
const scribe = (bench: Bench, role: string) =>
  bench.add(role, (body, effects) => {
    if (body[0] !== 's') effects.persist(bytes(body));
    if (body[0] !== 'p') effects.send(bench.address('other', 'there'), textMessage(`${role}.${body}`));
  });

describe('the durability gate', () => {
  test('holds a send until the records persisted before it are durable', () => {
    const bench = new Bench();
    const one = scribe(bench, 'one');
    bench.start();
    bench.deliver(one, 'b1');
    bench.run();
    expect(bench.log).toEqual(['one < b1', 'append one:b1']);
    bench.journal.durable();
    bench.run();
    expect(bench.log.slice(2)).toEqual(['durable', 'frame one.b1']);
  });

  test('does not hold a send for a record that is persisted later in the same turn', () => {
    const bench = new Bench();
    const one = scribe(bench, 'one');
    bench.start();
    bench.deliver(one, 's1', 'p2');
    bench.run();
    expect(bench.log).toEqual(['one < s1', 'one < p2', 'frame one.s1', 'append one:p2']);
  });

  test('holds a send of a later turn for a record persisted in an earlier one', () => {
    const bench = new Bench();
    const one = scribe(bench, 'one');
    bench.start();
    bench.deliver(one, 'p1');
    bench.run();
    bench.deliver(one, 's2');
    bench.run();
    expect(bench.log).toEqual(['one < p1', 'append one:p1', 'one < s2']);
    bench.journal.durable();
    bench.run();
    expect(bench.log.at(-1)).toBe('frame one.s2');
  });

  test('passes a chunked record to the journal as chunks, and also as one array that survives copying', () => {
    const appended: JournalRecord[] = [];
    const append = (records: readonly JournalRecord[]): readonly [] => {
      appended.push(...records);
      return [];
    };
    const journal = { append, checkpoint: () => [] };
    const gate = new DurabilityGate(
      journal,
      0,
      () => {},
      () => {},
      () => {},
    );
    const pieces = [bytes('one'), bytes('two')];
    gate.persist(new PendingWrites('g/one'), pieces);
    gate.flush();
    const [record] = appended as [JournalRecord];
    expect([piecesOf(record), record.bytes, { ...record }]).toEqual([pieces, bytes('onetwo'), { role: 'g/one', bytes: bytes('onetwo') }]);
    expect(piecesOf({ ...record })).toBeUndefined();
  });

  test("does not hold another actor's sends", () => {
    const bench = new Bench();
    const one = scribe(bench, 'one');
    const two = scribe(bench, 'two');
    bench.start();
    bench.deliver(one, 'b1');
    bench.deliver(two, 's2');
    bench.run();
    expect(bench.log).toEqual(['one < b1', 'two < s2', 'frame two.s2', 'append one:b1']);
  });

  test('holds a send to another actor of the same node as well', () => {
    const bench = new Bench();
    const reader = bench.add('reader', () => {});
    const writer = bench.add('writer', (body, effects) => {
      effects.persist(bytes(body));
      effects.send(reader, textMessage(body));
    });
    bench.start();
    bench.deliver(writer, 'x');
    bench.run();
    expect(bench.log).toEqual(['writer < x', 'append writer:x']);
    bench.journal.durable();
    bench.run();
    expect(bench.log.at(-1)).toBe('reader < x');
  });

  test('never holds a message of an actor to itself', () => {
    const bench = new Bench();
    const one = bench.add('one', (body, effects) => {
      if (body !== 'go') return;
      effects.persist(bytes('r'));
      effects.send(one, textMessage('to myself'));
    });
    bench.start();
    bench.deliver(one, 'go');
    bench.run();
    expect(bench.log).toEqual(['one < go', 'one < to myself', 'append one:r']);
  });

  test('keeps the order of the sends of one actor across batches', () => {
    const bench = new Bench();
    const one = scribe(bench, 'one');
    bench.start();
    for (const body of ['b1', 'b2', 's3']) {
      bench.deliver(one, body);
      bench.run();
    }
    expect(bench.journal.appends).toEqual([['one:b1']]);
    bench.journal.durable();
    bench.run();
    expect(bench.log.at(-2)).toBe('frame one.b1');
    expect(bench.journal.appends).toEqual([['one:b1'], ['one:b2']]);
    bench.journal.durable();
    bench.run();
    expect(bench.log.at(-1)).toBe('frame one.b2 one.s3');
  });
});

describe('group commit', () => {
  test('writes the records of all actors in one turn with one append', () => {
    const bench = new Bench();
    const [one, two] = [scribe(bench, 'one'), scribe(bench, 'two')];
    bench.start();
    bench.deliver(one, 'p1', 'p2');
    bench.deliver(two, 'p3');
    bench.run();
    expect(bench.journal.appends).toEqual([['one:p1', 'one:p2', 'two:p3']]);
  });

  test('gathers the records of later turns while an append is in flight, and appends them as one', () => {
    const bench = new Bench();
    const one = scribe(bench, 'one');
    bench.start();
    for (const body of ['p1', 'p2', 'p3', 'p4']) {
      bench.deliver(one, body);
      bench.run();
    }
    expect(bench.journal.appends).toEqual([['one:p1']]);
    expect(bench.system.unsyncedCount).toBe(4);
    bench.journal.durable();
    bench.run();
    expect(bench.journal.appends).toEqual([['one:p1'], ['one:p2', 'one:p3', 'one:p4']]);
    expect(bench.system.unsyncedCount).toBe(3);
  });

  test('releases sends within the turn if the append completes synchronously', () => {
    const bench = new Bench();
    bench.journal.mode = 'synchronous';
    const one = scribe(bench, 'one');
    bench.start();
    bench.deliver(one, 'b1', 'b2');
    bench.run();
    expect(bench.log).toEqual(['one < b1', 'one < b2', 'append one:b1 one:b2', 'frame one.b1 one.b2']);
  });

  test('does not grow the stack over appends that complete synchronously', () => {
    const bench = new Bench();
    bench.journal.mode = 'synchronous';
    let left = 20_000;
    const two = bench.add('two', (_, effects) => effects.send(bench.address('one'), textMessage('again')));
    const one = bench.add('one', (_, effects) => {
      if (left-- === 0) return;
      effects.persist(bytes('x'));
      effects.send(two, textMessage('x'));
    });
    bench.start();
    bench.deliver(one, 'go');
    bench.scheduler.runUntil(100);
    expect(bench.failures).toEqual([]);
    expect(bench.journal.appends).toHaveLength(20_000);
  });

  test('refuses remote messages for an actor once too many of its bytes wait for the disk', () => {
    const bench = new Bench();
    const megabyte = new Uint8Array(1 << 20);
    const one = bench.addActor(
      'one',
      handling((_, effects) => effects.persist(megabyte)),
    );
    const other = bench.add('other', () => {});
    const disk = new Subject<never>();
    bench.journal.append = () => disk;
    bench.start();
    const take = (to: Address, from = bench.address('outside', 'there')) => {
      const isTaken = bench.system.deliver({ from, to, message: textMessage('x') });
      bench.run();
      return isTaken;
    };
    let taken = 0;
    while (taken < 1000 && take(one)) taken++;
    expect([taken, take(other), take(one, other)]).toEqual([64, true, true]);
    disk.complete();
    bench.run();
    expect(take(one)).toBe(true);
  });
});

describe('a checkpoint', () => {
  test('is written only after the earlier records of its actor are durable, and then notifies the actor', () => {
    const bench = new Bench(100);
    const one = bench.add('one', (body, effects) => {
      if (body === 'done') return;
      effects.persist(bytes('r1'));
      effects.checkpoint([bytes('whole '), bytes('state')], textMessage('done'));
    });
    bench.start();
    bench.deliver(one, 'go');
    bench.run();
    expect(bench.log).toEqual(['one < go', 'append one:r1']);
    bench.journal.durable();
    bench.run();
    expect(bench.journal.checkpoints).toEqual([{ role: 'group/one', covers: 101, state: 'whole state' }]);
    expect(bench.log).not.toContain('one < done');
    bench.journal.checkpointDurable();
    bench.run();
    expect(bench.log.at(-1)).toBe('one < done');
  });

  test('of externally stored state is written only after that state is durable', () => {
    const bench = new Bench();
    const elsewhere = new Subject<never>();
    const one = bench.add('one', (body, effects) => {
      if (body === 'go') effects.checkpoint([bytes('where it is')], textMessage('done'), () => elsewhere);
    });
    bench.start();
    bench.deliver(one, 'go');
    bench.run();
    expect(bench.log).toEqual(['one < go']);
    elsewhere.complete();
    bench.journal.checkpointDurable();
    bench.run();
    expect(bench.log).toEqual(['one < go', 'checkpoint one', 'one < done']);
  });

  test('does not hold sends', () => {
    const bench = new Bench();
    const one = bench.add('one', (body, effects) => {
      if (body !== 'go') return;
      effects.checkpoint([bytes('s')], textMessage('done'));
      effects.send(bench.address('other', 'there'), textMessage('at once'));
    });
    bench.start();
    bench.deliver(one, 'go');
    bench.run();
    expect(bench.log).toEqual(['one < go', 'checkpoint one', 'frame at once']);
  });

  test('does not cover records that its actor persists after it', () => {
    const bench = new Bench();
    const one = bench.add('one', (_, effects) => {
      effects.persist(bytes('before'));
      effects.checkpoint([bytes('s')], textMessage('done'));
      effects.persist(bytes('after'));
    });
    bench.start();
    bench.deliver(one, 'go');
    bench.run();
    bench.journal.durable();
    bench.run();
    expect(bench.journal.checkpoints.map(({ covers }) => covers)).toEqual([1]);
  });

  test('never covers a record of any actor that is not durable', () => {
    const bench = new Bench(10);
    const [one, two] = ['one', 'two'].map((role) =>
      bench.add(role, (body, effects) => {
        if (body === 'p') effects.persist(bytes('r'));
        if (body === 'c') effects.checkpoint([bytes('s')], textMessage('done'));
      }),
    ) as [ReturnType<Bench['add']>, ReturnType<Bench['add']>];
    bench.start();
    bench.deliver(one, 'p');
    bench.run();
    bench.journal.durable();
    bench.run();
    // Only position 10 is durable. The records that the other actor persists now may be lost, and their positions reused.
    bench.deliver(two, 'p', 'p', 'p');
    bench.deliver(one, 'c');
    bench.run();
    expect(bench.journal.checkpoints).toEqual([{ role: 'group/one', covers: 11, state: 's' }]);
  });

  test('covers the recovered records if its actor has persisted nothing since the start', () => {
    const bench = new Bench(7);
    const one = bench.add('one', (body, effects) => {
      if (body === 'go') effects.checkpoint([bytes('s')], textMessage('done'));
    });
    bench.start();
    bench.deliver(one, 'go');
    bench.run();
    expect(bench.journal.checkpoints.map(({ covers }) => covers)).toEqual([7]);
  });

  test('that begins before the last one is durable stops the node', () => {
    const bench = new Bench();
    const one = bench.add('one', (_, effects) => effects.checkpoint([], textMessage('done')));
    bench.start();
    bench.deliver(one, 'a', 'b');
    bench.run();
    expect(bench.failures.map(({ message }) => message)).toEqual([
      'role one of group group failed: group/one started a checkpoint before its last one was durable',
    ]);
  });

  test('that completes synchronously notifies the actor in the same turn', () => {
    const bench = new Bench();
    bench.journal.mode = 'synchronous';
    const one = bench.add('one', (body, effects) => {
      if (body === 'go') effects.checkpoint([bytes('s')], textMessage('done'));
    });
    bench.start();
    bench.deliver(one, 'go');
    bench.run();
    expect(bench.log).toEqual(['one < go', 'checkpoint one', 'one < done']);
  });
});

test('lazy records are appended by themselves once 4,096 wait', () => {
  const appended: number[] = [];
  const journal = { append: (records: readonly JournalRecord[]) => [appended.push(records.length)], checkpoint: () => [] };
  const gate = new DurabilityGate(
    journal,
    0,
    () => {},
    () => {},
    () => {},
  );
  const owner = new PendingWrites('learner');
  for (let i = 0; i < 10_000; i++) {
    gate.persistLazily(owner, bytes('digest'));
    gate.flush();
  }
  expect(appended).toEqual([4096, 4096]);
});
