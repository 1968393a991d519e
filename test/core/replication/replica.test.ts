import { msgpack, type StateMachine, StorageError } from '@synod/core';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { MalformedError } from '../../../packages/core/src/encoding/byte-reader-writer.js';
import { ApplyError } from '../../../packages/core/src/replication/apply-errors.js';
import { decodeCommands, encodeCommands, type Outcome, readResults } from '../../../packages/core/src/replication/log/batch-encoding.js';
import { barrierEntry, type Entry, EntryType, emptyEntry } from '../../../packages/core/src/replication/log/entry.js';
import type { SessionLimits } from '../../../packages/core/src/replication/log/session-table.js';
import { Replica } from '../../../packages/core/src/replication/replica.js';
import type { RolledBackBatch, SlotOutcome } from '../../../packages/core/src/replication/slot-outcome.js';
import { ListMachine } from '../consensus/list-machine.js';

type Command = { add: number } | { fail: string } | { half: number } | { wake: number };

/** A counter that records the slot and log time of each call, and can set deadlines in log time. */
class Adder implements StateMachine<Command, number, 'total', number> {
  total = 0;
  wakes: number[] = [];
  readonly calls: string[] = [];

  apply(command: Command, { index, time }: { index: number; time: number }): number {
    this.calls.push(`${index}@${time}`);
    if ('fail' in command) throw new Error(command.fail);
    if ('half' in command) {
      this.total += command.half;
      throw new Error('half');
    }
    if ('wake' in command) this.wakes.push(command.wake);
    else this.total += command.add;
    return this.total;
  }
  query(): number {
    return this.total;
  }
  snapshot(): Iterable<Uint8Array> {
    return [msgpack().encode([this.total, this.wakes])];
  }
  restore(pieces: Iterable<Uint8Array>): void {
    for (const piece of pieces) [this.total, this.wakes] = msgpack<[number, number[]]>().decode(piece);
  }
  deadline(): number | undefined {
    return this.wakes.length === 0 ? undefined : Math.min(...this.wakes);
  }
  advance(time: number): void {
    this.calls.push(`advance@${time}`);
    this.wakes = this.wakes.filter((wake) => wake > time);
  }
}

const CODECS = { command: msgpack(), result: msgpack(), query: msgpack(), answer: msgpack() };
const replicaOf = (machine: StateMachine = new Adder() as StateMachine, limits?: SessionLimits) => new Replica(machine, CODECS, limits);

const NONCE = Uint8Array.from({ length: 16 }, (_, i) => i);
const open = (nonce = NONCE, time = 0): Entry => ({
  ...emptyEntry(EntryType.Noop, time),
  type: EntryType.Open,
  origin: 'a',
  payload: nonce,
});
const batch = (seq: number, commands: readonly unknown[], time = 0, session = 0): Entry => ({
  ...emptyEntry(EntryType.Noop, time),
  type: EntryType.Batch,
  session,
  seq,
  floor: 1,
  origin: 'a',
  payload: encodeCommands(commands.map((command) => (command instanceof Uint8Array ? command : msgpack().encode(command)))),
});

const outcomes = (outcome: SlotOutcome | RolledBackBatch | undefined): unknown[] => {
  if (outcome?.outcome !== 'executed') return [outcome?.outcome];
  const results = readResults(outcome.results);
  if ('together' in results) return decodeCommands(results.together).map((bytes) => msgpack().decode(bytes));
  return results.outcomes.map(({ ok, bytes }) => (ok ? msgpack().decode(bytes) : new TextDecoder().decode(bytes)));
};

/** Executes an entry, and again without the commands that throw. */
const executeSkipping = (replica: Replica, entry: Entry): SlotOutcome | RolledBackBatch | undefined => {
  const outcome = replica.execute(entry);
  if (outcome?.outcome !== 'threw') return outcome;
  expect(replica.execute(entry)).toEqual(outcome);
  return replica.execute(entry, new Set(outcome.threw.map(({ command }) => command)));
};

/** Matches the error that the caller of a throwing command receives. */
const threwAt = (slot: number, command: number): unknown =>
  expect.stringContaining(`threw at slot ${slot}, command ${command} of its batch, so this command has no effect`);

const replicaWith = (machine: Adder): Replica => {
  const replica = replicaOf(machine as StateMachine);
  replica.execute(open());
  return replica;
};

describe('a replica', () => {
  test('executes the commands of a batch in order, and returns their results', () => {
    const replica = replicaOf();
    expect(replica.execute(open())).toEqual({ outcome: 'opened', session: 0 });
    expect(outcomes(replica.execute(batch(1, [{ add: 2 }, { add: 3 }])))).toEqual([2, 5]);
    expect(replica.next).toBe(2);
  });

  test('executes a batch that is in two slots once, and returns the same results', () => {
    const adder = new Adder();
    const replica = replicaOf(adder as StateMachine);
    replica.execute(open());
    const first = replica.execute(batch(1, [{ add: 2 }]));
    replica.execute(batch(2, [{ add: 10 }]));
    expect(replica.execute(batch(1, [{ add: 2 }]))).toEqual({ ...first, repeated: true });
    expect(adder.total).toBe(12);
  });

  test('returns no outcome for no-ops and ticks', () => {
    const replica = replicaOf();
    expect(replica.execute(emptyEntry(EntryType.Noop, 1))).toBeUndefined();
    expect(replica.execute(emptyEntry(EntryType.Tick, 2))).toBeUndefined();
    expect(replica.next).toBe(2);
  });

  test('refuses a whole batch with a fixed message if one command cannot be decoded', () => {
    const adder = new Adder();
    const replica = replicaOf(adder as StateMachine);
    replica.execute(open());
    // An array of two, of which one is missing.
    const bad = Uint8Array.of(0x92, 1);
    expect(outcomes(replica.execute(batch(1, [{ add: 1 }, bad, { add: 1 }])))).toEqual(['the command cannot be decoded']);
    expect(adder.total).toBe(0);
  });

  test('refuses a malformed batch with one outcome, and repeats that outcome for a retry', () => {
    const replica = replicaOf();
    replica.execute(open());
    const broken = { ...batch(1, []), payload: Uint8Array.of(1, 2, 3) };
    expect(outcomes(replica.execute(broken))).toEqual(['the command cannot be decoded']);
    expect(outcomes(replica.execute(batch(1, [{ add: 5 }])))).toEqual(['the command cannot be decoded']);
  });

  test('withholds a result that is too large, although its command was executed', () => {
    const adder = new Adder();
    const replica = new Replica(
      adder as StateMachine,
      { ...CODECS, result: { encode: (sum) => new Uint8Array(sum as number), decode: () => 0 } },
      undefined,
      20,
    );
    replica.execute(open());
    const outcome = replica.execute(batch(1, [{ add: 15 }, { add: 1 }, { add: -12 }]));
    const decoded = outcome?.outcome === 'executed' ? readResults(outcome.results) : undefined;
    expect((decoded as { outcomes: readonly Outcome[] }).outcomes.map(({ ok, withheld }) => [ok, withheld])).toEqual([
      [true, undefined],
      [false, true],
      [true, undefined],
    ]);
    expect(adder.total).toBe(4);
    expect(replica.execute(batch(1, [{ add: 15 }]))).toEqual({ ...outcome, repeated: true });
  });

  test('from format 7 on withholds the largest results, whichever come first', () => {
    const result = { encode: (sum: unknown) => new Uint8Array(sum as number), decode: () => 0 };
    const replica = new Replica(new Adder() as StateMachine, { ...CODECS, result }, undefined, 20);
    replica.execute(barrierEntry(0, '1.a', 7));
    replica.execute({ ...open(), firstBallot: '1.a' });
    const outcome = replica.execute({ ...batch(1, [{ add: 15 }, { add: -10 }, { add: 1 }], 0, 1), firstBallot: '1.a' });
    const decoded = outcome?.outcome === 'executed' ? readResults(outcome.results) : undefined;
    expect((decoded as { outcomes: readonly Outcome[] }).outcomes.map(({ ok }) => ok)).toEqual([false, true, true]);
  });

  test('skips a command that throws, and executes the rest of its batch', () => {
    const adder = new Adder();
    const replica = replicaOf(adder as StateMachine);
    replica.execute(open());
    executeSkipping(replica, batch(1, [{ add: 1 }]));
    const outcome = executeSkipping(replica, batch(2, [{ add: 1 }, { half: 5 }, { add: 2 }, { fail: 'cannot' }, { add: 3 }]));
    expect(outcomes(outcome)).toEqual([2, threwAt(2, 1), 4, threwAt(2, 3), 7]);
    expect(adder.total).toBe(7);
    expect(outcomes(executeSkipping(replica, batch(2, [])))).toEqual([2, threwAt(2, 1), 4, threwAt(2, 3), 7]);
    expect(outcomes(executeSkipping(replica, batch(3, [{ half: 1 }])))).toEqual([threwAt(4, 0)]);
    expect(adder.total).toBe(7);
  });

  test('keeps everything since its last state copy in a rollback, including advances of log time and earlier throws', () => {
    const [adder, other] = [new Adder(), new Adder()];
    const [replica, calm] = [replicaOf(adder as StateMachine), replicaOf(other as StateMachine)];
    const script = [
      open(),
      batch(1, [{ wake: 10 }, { add: 1 }]),
      batch(2, [{ add: 2 }, { half: 9 }], 5),
      emptyEntry(EntryType.Tick, 11),
      batch(3, [{ wake: 20 }], 12),
    ];
    for (const entry of script) for (const each of [replica, calm]) executeSkipping(each, entry);
    executeSkipping(replica, batch(4, [{ half: 1 }], 13));
    expect([adder.total, adder.wakes]).toEqual([other.total, other.wakes]);
    expect([adder.total, adder.wakes]).toEqual([3, [20]]);
  });

  test('advances log time once per slot, even if the batch is executed again after a throw', () => {
    const [adder, other] = [new Adder(), new Adder()];
    // Each call handles only one of the due deadlines.
    for (const each of [adder, other]) each.advance = () => each.wakes.shift();
    const [replica, late] = [replicaWith(adder), replicaWith(other)];
    for (const each of [replica, late]) each.execute(batch(1, [{ wake: 1 }, { wake: 2 }, { wake: 3 }]));
    const bad = batch(2, [{ fail: 'cannot' }], 10);
    expect(replica.execute(bad)).toMatchObject({ outcome: 'threw' });
    expect([adder.wakes, replica.time]).toEqual([[1, 2, 3], 0]);
    replica.execute(bad, new Set([0]));
    // This replica already knows that the command has no effect.
    late.execute(bad, new Set([0]));
    expect([adder.wakes, other.wakes]).toEqual([
      [2, 3],
      [2, 3],
    ]);
  });

  test('rolls back to a restored snapshot, whether it was restored at once or in chunks', () => {
    const first = replicaOf();
    for (const entry of [open(), batch(1, [{ add: 4 }])]) first.execute(entry);
    const pieces = [...first.snapshot()];
    const adders = [new Adder(), new Adder()] as const;
    const [atOnce, slowly] = adders.map((adder) => replicaOf(adder as StateMachine)) as [Replica, Replica];
    atOnce.restore(pieces);
    const state = slowly.restoring();
    for (const piece of pieces) state.add(piece);
    state.finish();
    for (const [i, replica] of [atOnce, slowly].entries()) {
      expect(outcomes(executeSkipping(replica, batch(2, [{ half: 1 }, { add: 1 }])))).toEqual([threwAt(2, 0), 5]);
      expect(adders[i]?.total).toBe(5);
    }
  });

  test('rolls back to a restored snapshot, although a snapshot of the earlier state was still being read', () => {
    const ahead = replicaOf();
    for (const entry of [open(), batch(1, [{ add: 4 }])]) ahead.execute(entry);
    const adder = new Adder();
    const replica = replicaWith(adder);
    const reading = replica.snapshot()[Symbol.iterator]();
    reading.next();
    replica.restore([...ahead.snapshot()]);
    while (!reading.next().done);
    expect(outcomes(executeSkipping(replica, batch(2, [{ half: 1 }, { add: 1 }])))).toEqual([threwAt(2, 0), 5]);
    expect(adder.total).toBe(5);
  });

  test('skips a command whose result cannot be encoded', () => {
    const adder = new Adder();
    const encode = (sum: unknown): Uint8Array => {
      if (sum === 3) throw new TypeError('not 3');
      return msgpack().encode(sum);
    };
    const replica = new Replica(adder as StateMachine, { ...CODECS, result: { encode, decode: CODECS.result.decode } });
    replica.execute(open());
    expect(outcomes(executeSkipping(replica, batch(1, [{ add: 1 }, { add: 2 }, { add: 4 }])))).toEqual([1, threwAt(1, 1), 5]);
    expect(adder.total).toBe(5);
  });

  test('stops at a throw if its state is too large to be copied, with an error that names slot and command', () => {
    const adder = new Adder();
    adder.snapshot = () => new Array<Uint8Array>(33).fill(new Uint8Array(1024 * 1024));
    const replica = replicaOf(adder as StateMachine);
    replica.execute(open());
    const run = (): unknown => replica.execute(batch(1, [{ add: 1 }, { fail: 'cannot.' }]));
    expect(run).toThrow(ApplyError);
    expect(() => replicaWith(adder).execute(batch(1, [{ add: 1 }, { fail: 'cannot' }]))).toThrow(
      expect.objectContaining({
        code: 'APPLY_FAILED',
        message: expect.stringMatching(
          /^the state machine threw at slot 1, command 1 of its batch \(15 bytes\): Error: cannot\. Every replica stops .* too large to roll back$/,
        ),
      }),
    );
  });

  test('has a digest of its results that differs from that of a replica with another program', () => {
    const odd = new Adder();
    odd.apply = (command) => ('add' in command && command.add === 3 ? 0 : 1);
    const even = new Adder();
    even.apply = () => 1;
    const replicas = [odd, even, even].map((adder) => replicaOf(adder as StateMachine));
    const digests = () => replicas.map((replica) => replica.digests.map(({ at, digest }) => `${at} ${digest}`).join());
    for (const entry of [open(), batch(1, [{ add: 1 }])]) for (const replica of replicas) replica.execute(entry);
    expect(new Set(digests()).size).toBe(1);
    for (const replica of replicas) replica.execute(batch(2, [{ add: 3 }]));
    const [first, second, third] = digests();
    expect([first === second, second === third]).toEqual([false, true]);
    // A restored replica has not produced all of these results, so it has no digest of them.
    const late = replicaOf();
    late.restore([...(replicas[1] as Replica).snapshot()]);
    expect(late.digests).toEqual([]);
  });

  test('stops at a throw while log time advances', () => {
    const adder = new Adder();
    adder.advance = () => {
      throw new Error('late');
    };
    const replica = replicaOf(adder as StateMachine);
    replica.execute(open());
    replica.execute(batch(1, [{ wake: 10 }]));
    expect(() => replica.execute(emptyEntry(EntryType.Tick, 10))).toThrow(expect.objectContaining({ code: 'ADVANCE_FAILED' }));
  });

  test('never moves log time backward, even if a slot has an earlier timestamp', () => {
    const adder = new Adder();
    const replica = replicaOf(adder as StateMachine);
    replica.execute(open(NONCE, 100));
    replica.execute(batch(1, [{ add: 1 }], 50));
    replica.execute(batch(2, [{ add: 1 }], 200));
    expect(adder.calls).toEqual(['1@100', '2@200']);
    expect(replica.time).toBe(200);
  });

  test('advances what is due before the commands of a slot, and only then', () => {
    const adder = new Adder();
    const replica = replicaOf(adder as StateMachine);
    replica.execute(open());
    replica.execute(batch(1, [{ wake: 100 }], 10));
    expect(replica.deadline).toBe(100);
    replica.execute(batch(2, [{ add: 1 }], 99));
    replica.execute(batch(3, [{ add: 1 }], 120));
    expect(adder.calls).toEqual(['1@10', '2@99', 'advance@120', '3@120']);
    expect(replica.deadline).toBeUndefined();
  });

  test('requests another tick while due work remains', () => {
    class Slow extends Adder {
      override advance(time: number): void {
        this.wakes = this.wakes.slice(1);
        this.calls.push(`${this.wakes.length} left@${time}`);
      }
    }
    const machine = new Slow();
    const replica = replicaOf(machine as StateMachine);
    replica.execute(open());
    replica.execute(batch(1, [{ wake: 100 }, { wake: 100 }, { wake: 100 }], 10));
    for (let ticks = 0; ticks < 3; ticks++) {
      expect(replica.deadline).toBeGreaterThan(replica.time);
      replica.execute(emptyEntry(EntryType.Tick, replica.deadline!));
    }
    expect(machine.calls.slice(3)).toEqual(['2 left@100', '1 left@110', '0 left@120']);
    expect(replica.deadline).toBeUndefined();
  });

  test('returns the error of a throwing query as its outcome', () => {
    const adder = new Adder();
    adder.query = () => {
      throw new Error('what total?');
    };
    const { ok, bytes } = replicaOf(adder as StateMachine).query(msgpack().encode('total'));
    expect([ok, new TextDecoder().decode(bytes)]).toEqual([false, 'what total?']);
  });

  test('continues from a snapshot with the same sessions, log time and state', async () => {
    const command = fc.oneof(fc.record({ add: fc.nat(9) }), fc.record({ wake: fc.nat(300) }));
    const slot = fc.record({ seq: fc.integer({ min: 1, max: 6 }), commands: fc.array(command, { maxLength: 3 }), time: fc.nat(400) });
    await fc.assert(
      fc.property(fc.array(slot, { maxLength: 30 }), fc.nat(30), fc.boolean(), (slots, at, inOneGo) => {
        const one = replicaOf();
        let other = replicaOf();
        for (const replica of [one, other]) replica.execute(open());
        slots.forEach(({ seq, commands, time }, i) => {
          if (i === at) {
            const pieces = [...other.snapshot()];
            other = replicaOf();
            if (inOneGo) other.restore(pieces);
            else {
              const state = other.restoring();
              for (const piece of pieces) state.add(piece);
              state.finish();
            }
          }
          expect(other.execute(batch(seq, commands, time))).toEqual(one.execute(batch(seq, commands, time)));
          expect([other.next, other.time, other.deadline]).toEqual([one.next, one.time, one.deadline]);
        });
        expect([...other.snapshot()]).toEqual([...one.snapshot()]);
      }),
      { numRuns: 150 },
    );
  });

  test('refuses a snapshot of another format, an empty one, and a damaged one', () => {
    const [head, ...rest] = [...replicaAt(3).snapshot()] as [Uint8Array];
    expect(() => replicaOf().restore([])).toThrow(MalformedError);
    expect(() => replicaOf().restore([Uint8Array.of(255, ...head.subarray(1)), ...rest])).toThrow(StorageError);
    // Earlier releases omit the last two fields: the retained changes and the skipped commands.
    const older = [head.length - 16, head.length - 32];
    for (let length = 0; length < head.length; length++)
      if (!older.includes(length)) expect(() => replicaOf().restore([head.subarray(0, length), ...rest])).toThrow();
  });
});

const replicaAt = (next: number): Replica => {
  const replica = replicaOf();
  replica.execute(open());
  while (replica.next < next) replica.execute(emptyEntry(EntryType.Noop, 0));
  return replica;
};

test('a replica keeps state digests at fixed slots, and drops them when it restores a snapshot', () => {
  class Digesting extends Adder {
    digest(): string {
      return String(this.total);
    }
  }
  const replica = replicaOf(new Digesting() as StateMachine);
  replica.execute(open());
  for (let seq = 1; seq < 2500; seq++) replica.execute({ ...batch(seq, [{ add: 1 }]), floor: seq });
  expect(replica.digests).toEqual([
    { at: 1024, digest: '1023' },
    { at: 2048, digest: '2047' },
    { at: 2500, digest: '2499' },
  ]);
  const other = replicaOf(new Digesting() as StateMachine);
  other.restore([...replica.snapshot()]);
  expect(other.digests).toEqual([{ at: 2500, digest: '2499' }]);
  expect(replicaOf().digests).toEqual([{ at: 0, digest: '0' }]);
});

test('the change feed has each executed batch once, and no batch without effect', () => {
  const replica = replicaOf();
  const again = batch(1, [{ add: 1 }], 5);
  const late = { ...batch(2, [{ add: 2 }], 20), until: 10 };
  for (const entry of [open(), again, again, late, batch(3, [{ add: 3 }], 30, 77), batch(3, [{ add: 4 }], 30)]) replica.execute(entry);
  expect(replica.changes.from(0, 1e6).map(({ slot, time }) => [slot, time])).toEqual([
    [1, 5],
    [5, 30],
  ]);
});

test('later slots do not change a snapshot that has not been read yet', () => {
  const replica = replicaOf(new ListMachine() as StateMachine);
  replica.execute(open());
  const before = [...replica.snapshot()];
  const unread = replica.snapshot();
  expect(replica.execute(batch(1, ['later']))).toMatchObject({ outcome: 'executed' });
  expect([...unread]).toEqual(before);
});
