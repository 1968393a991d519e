import { colocated, decorate, group, MemoryStorage, multiPaxos, replicated, state, stateMachine, topology, watch$ } from '@synod/core';
import { mergeAll, tap } from 'rxjs';
import { describe, expect, test } from 'vitest';
import { follow } from '../../../../../support/follow.js';
import { endLegacyFormat, settingsFor } from '../../../../../support/legacy-format.js';
import { VirtualCluster } from '../../../../../support/virtual-cluster.js';
import { type Ledger, LedgerCluster, ledgerWith, MESSAGE_DELAY_MS, WITH_WITNESS } from './ledger-cluster.js';

const FIVE = colocated(['a', 'b', 'c', 'd', 'e']);
const SOON = { deadline: 3000 };

/** Returns a fee that no other replica or call shares. */
const uniqueFees = () => {
  let last = 100;
  return () => ++last;
};

describe.each([
  ['Multi-Paxos', false],
  ['Fast Paxos', true],
])('under %s', (_, isFast) => {
  test.each(['a', 'b'])('the caller on %s gets the result of the majority, although that node computes another', async (odd) => {
    const cluster = await new LedgerCluster(undefined, { isFast }).boot({ [odd]: 2 });
    expect(await cluster.answer(cluster.on(odd).charge())).toBe(1);
    expect(await cluster.run(3000).replicas('a', 'b', 'c')).toEqual([[1], [1], [1]]);
    expect(cluster.status(odd)?.['synod:dispute']).toMatchObject({ state: 'resolved', command: 'charge', missing: [] });
    expect(cluster.log.join('\n')).not.toContain('no node is repaired');
    expect(cluster.failures).toEqual([]);
  });

  test('a tie keeps the confirmed writes, and all replicas adopt the state that the caller is shown', async () => {
    const cluster = await new LedgerCluster(undefined, { isFast }).boot({ b: 2, c: 3 });
    await cluster.answer(cluster.on('b').note(7));
    const fee = await cluster.answer(cluster.on('b').charge());
    expect([1, 2, 3]).toContain(fee);
    expect(await cluster.run(15_000).replicas('a', 'b', 'c')).toEqual(Array(3).fill([7, fee]));
    expect(cluster.log.join('\n')).not.toContain('no node is repaired');
  });
});

test('with confirm: false, one replica answers alone, and its write is discarded', async () => {
  const cluster = await new LedgerCluster(undefined, { confirm: false }).boot({ a: 2 });
  expect(await cluster.answer(cluster.on('a').charge())).toBe(2);
  expect(await cluster.run(15_000).replicas('a')).toEqual([[1]]);
});

test('confirmation begins with format 11', async () => {
  const cluster = await new LedgerCluster(undefined, settingsFor(10)).boot({ a: 2 });
  expect(await cluster.answer(cluster.on('a').charge())).toBe(2);
  cluster.run(15_000);
  for (const id of ['a', 'b', 'c']) cluster.stopGracefully(id);
  endLegacyFormat();
  for (const id of ['a', 'b', 'c']) cluster.deploy(id, id === 'a' ? 2 : 1);
  cluster.run(2000);
  if (cluster.leader() !== 'a') await cluster.settle(cluster.node(cluster.leader()).transferLeadership({ to: 'a' }));
  expect(await cluster.answer(cluster.on('a').charge())).toBe(1);
});

test('the option changes in a rolling restart', async () => {
  const cluster = await new LedgerCluster(undefined, { confirm: false }).boot();
  let count = 0;
  for (const confirm of [true, false])
    for (const id of ['a', 'b', 'c']) {
      cluster.stopGracefully(id).deploy(id, 1, { confirm }).run(2000);
      if (cluster.leader() !== id) await cluster.settle(cluster.node(cluster.leader()).transferLeadership({ to: id }));
      expect(await cluster.answer(cluster.on(id).note(0, SOON))).toBe(++count);
    }
  expect(cluster.log.join('\n')).not.toContain('differ');
});

test('reads, watches and feeds on an outvoted replica never show its writes', async () => {
  const cluster = await new LedgerCluster().boot({ c: 2 });
  const shown = new Set<unknown>();
  const watch = watch$(cluster.on('c'), 'entries')
    .pipe(mergeAll())
    .subscribe((entry) => shown.add(entry));
  const feed = cluster
    .node('c')
    .of(cluster.program('c').group)
    .changes$()
    .subscribe((change) => 'result' in change && shown.add(change.result));
  cluster.run(1000);
  const charged = cluster.on('a').charge();
  const reads = Array.from({ length: 12 }, (_, i) => cluster.sleep(3 * i).then(() => cluster.on('c').entries()));
  await cluster.settle(Promise.all([charged, ...reads, cluster.sleep(5000)]));
  for (const read of reads) for (const entry of await read) shown.add(entry);
  watch.unsubscribe();
  feed.unsubscribe();
  expect([...shown]).toEqual([1]);
});

test('the order of added keys and the command that threw are confirmed too', async () => {
  const programOn = (id: string) =>
    replicated({
      protocol: multiPaxos({ format: 11 }),
      initial: { keys: {} as Record<string, number> },
      commands: {
        fill: ({ keys }) => Object.keys(Object.assign(keys, id === 'a' ? { y: 1, x: 1 } : { x: 1, y: 1 })),
        check: () => {
          if (id === 'a') throw new Error('refused');
          return 'accepted';
        },
      },
    });
  for (const [command, result] of [
    ['fill', ['x', 'y']],
    ['check', 'accepted'],
  ] as const) {
    const programs = new Map(['a', 'b', 'c'].map((id) => [id, programOn(id)]));
    const cluster = new VirtualCluster({ parts: (id) => [programs.get(id)!] }).startAll();
    if (cluster.leader() !== 'a') await cluster.settle(cluster.node(cluster.leader()).transferLeadership({ to: 'a' }));
    expect(await cluster.settle<unknown>(cluster.node('a').of(programs.get('a')!)[command]())).toEqual(result);
  }
});

test('a replica that always differs keeps running, and copies the state at most every 2 s', async () => {
  const cluster = await new LedgerCluster().boot({ c: 2 });
  for (let i = 0; i < 100; i++) expect(await cluster.run(100).answer(cluster.on('a').charge())).toBe(1);
  const copies = cluster.log.filter((line) => line.includes('has replaced its state')).length;
  expect(copies).toBeGreaterThan(3);
  expect(copies).toBeLessThan(10);
  expect(cluster.failures).toEqual([]);
});

test('after three ties, only the command that differs is refused, although it shares its batches', async () => {
  const fee = uniqueFees();
  const cluster = await new LedgerCluster().boot({ a: fee, b: fee, c: fee });
  const client = cluster.on('b');
  const codeOf = (call: Promise<number>) =>
    call.then(
      () => 'done',
      (error: { code: string }) => error.code,
    );
  const outcomes: string[][] = [];
  for (let i = 0; i < 5; i++)
    outcomes.push(await cluster.run(500).settle(Promise.all([client.note(1), client.charge(), client.note(2)].map(codeOf))));
  const [done, refused] = [Array(3).fill('done'), ['done', 'NONDETERMINISTIC_COMMAND', 'done']];
  expect(outcomes).toEqual([done, done, done, refused, refused]);
  const runtime = { nodeVersion: process.version, timeZone: new Intl.DateTimeFormat().resolvedOptions().timeZone };
  expect(cluster.status('a')?.['synod:dispute']).toMatchObject({
    state: 'refusing',
    command: 'charge',
    replicas: ['a', 'b', 'c'].map((node) => ({ node, agrees: node === 'a', ...runtime })),
  });
  expect(await cluster.run(10_000).settle(codeOf(client.charge()))).toBe('done');
});

describe('while two replicas differ and the third is down', () => {
  const blocked = async () => {
    const cluster = await new LedgerCluster().boot({ b: 2 });
    await cluster.answer(cluster.on('a').note(7));
    cluster.stop('c');
    expect(await cluster.answer(cluster.on('a').charge(undefined, SOON))).toBe('UNKNOWN_OUTCOME');
    return cluster;
  };

  test('new writes are refused at once, also from a new client, until it is back', async () => {
    const cluster = await blocked();
    cluster.deploy('client', 1).run(500);
    const before = cluster.scheduler.now();
    for (const id of ['a', 'b']) expect(await cluster.answer(cluster.on(id).note(8))).toBe('REPLICAS_DISAGREE');
    expect(cluster.scheduler.now() - before).toBeLessThan(1);
    expect(await cluster.answer(cluster.on('client').note(8, { deadline: 1000 }))).toBe('REPLICAS_DISAGREE');
    expect(cluster.status('b')).toMatchObject({ 'synod:dispute': { state: 'blocked', command: 'charge', missing: ['c'] } });
    expect(cluster.status('b')?.stallReason).toContain('Start c');
    cluster.deploy('c', 2).run(3000);
    expect(await cluster.answer(cluster.on('client').note(9))).toBe(3);
    expect(await cluster.answer(cluster.on('a').entries())).toEqual([7, 2, 9]);
  });

  test('the operator can choose a state, which the third copies when it is back', async () => {
    const cluster = await blocked();
    await expect(cluster.settle(cluster.node('b').repairOthers({ group: 'replicated' }))).rejects.toThrow('Node c has not responded');
    expect(await cluster.run(2000).answer(cluster.on('a').entries())).toEqual([7, 2]);
    cluster.deploy('c', 1).run(3000);
    expect(await cluster.replicas('a', 'b', 'c')).toEqual(Array(3).fill([7, 2]));
  });
});

describe('after a restart with an edited command', () => {
  test('killed nodes stop rather than change the last write, and the previous program recovers it', async () => {
    const cluster = await new LedgerCluster().boot();
    await cluster.run(1000).answer(cluster.on('a').note(7));
    expect(await cluster.run(1000).answer(cluster.on('a').charge())).toBe(1);
    for (const id of cluster.kill('a', 'b', 'c').topology.nodes) cluster.deploy(id, 2);
    expect(await cluster.run(8000).answer(cluster.on('c').entries(undefined, SOON))).toBeTypeOf('string');
    expect(new Set(cluster.failureCodes)).toEqual(new Set(['REPLAY_DIFFERS']));
    expect(String(cluster.failures[0])).toContain('If no program can repeat those results, restore the cluster');
    for (const id of cluster.kill('a', 'b', 'c').topology.nodes) cluster.deploy(id, 1);
    expect(await cluster.run(3000).answer(cluster.on('c').entries())).toEqual([7, 1]);
  });

  test.each([false, true])('a power cut of all nodes erases no confirmation that is a second old (Fast Paxos: %s)', async (isFast) => {
    const cluster = await new LedgerCluster(undefined, { isFast }).boot();
    expect(await cluster.answer(cluster.on('a').charge())).toBe(1);
    for (const id of cluster.run(1000).crash('a', 'b', 'c').topology.nodes) {
      cluster.disk(id).names.delete('UNSYNCED');
      if (id !== 'a') cluster.deploy(id, 2);
    }
    expect(await cluster.run(8000).answer(cluster.on('c').entries(undefined, SOON))).toBeTypeOf('string');
  });

  test('a single node that is killed stops too, and recovers', async () => {
    const cluster = await new LedgerCluster(colocated(['a'])).boot();
    await cluster.answer(cluster.on('a').note(7));
    await cluster.run(1000).answer(cluster.on('a').charge());
    expect(cluster.kill('a').deploy('a', 2).run(3000).failureCodes).toEqual(['REPLAY_DIFFERS']);
    expect(await cluster.kill('a').deploy('a', 1).run(3000).answer(cluster.on('a').entries())).toEqual([7, 1]);
  });

  test.each(['kill', 'crash'] as const)('a rolling deploy with a %s of each node loses no write, and stops no node', async (end) => {
    const cluster = await new LedgerCluster().boot();
    const shown = [];
    for (const id of ['b', 'c', 'a']) {
      shown.push(await cluster.answer(cluster.on(id).charge()));
      cluster[end](id).deploy(id, 2).run(3000);
    }
    expect(shown).toEqual([1, 1, 2]);
    expect(await cluster.replicas('a', 'b', 'c')).toEqual(Array(3).fill(shown));
    expect(cluster.failures).toEqual([]);
  });

  test('a result that differs without a write does not fail the replay', async () => {
    const cluster = await new LedgerCluster().boot();
    await cluster.answer(cluster.on('a').quote());
    for (const id of cluster.run(2000).kill('a', 'b', 'c').topology.nodes) cluster.deploy(id, 2);
    expect(await cluster.run(3000).answer(cluster.on('a').note(7))).toBe(1);
    expect(cluster.failures).toEqual([]);
  });
});

describe('beside a witness', () => {
  test('a lone replica answers, and the other does not serve a different outcome of that write', async () => {
    const cluster = await new LedgerCluster(WITH_WITNESS).boot();
    await cluster.answer(cluster.on('a').note(7));
    cluster.run(1000).stop('b').run(2000);
    expect(await cluster.answer(cluster.on('a').charge())).toBe(1);
    cluster.kill('a', 'w').deploy('w', 1).deploy('b', 2).run(5000);
    expect(await cluster.answer(cluster.on('b').entries(undefined, SOON))).toBe('UNAVAILABLE');
    expect(await cluster.answer(cluster.on('b').note(8, SOON))).toBe('REPLICAS_DISAGREE');
    cluster.deploy('a', 1).run(5000);
    expect(await cluster.answer(cluster.on('b').entries())).toEqual([7, 1]);
  });

  test('a lone replica does not answer before the witness has its checksum', async () => {
    const cluster = await new LedgerCluster(WITH_WITNESS).boot();
    await cluster.answer(cluster.on('a').note(7));
    cluster.stop('b').run(2000);
    const before = cluster.scheduler.now();
    await cluster.answer(cluster.on('a').charge());
    expect(cluster.scheduler.now() - before).toBeGreaterThanOrEqual(4 * MESSAGE_DELAY_MS);
  });

  test('two replicas that differ break the tie, and then refuse the command', async () => {
    const cluster = await new LedgerCluster(WITH_WITNESS).boot({ b: 2 });
    const outcomes = [];
    for (let i = 0; i < 4; i++) outcomes.push(await cluster.run(500).answer(cluster.on('a').charge()));
    expect(outcomes).toEqual([1, 1, 1, 'NONDETERMINISTIC_COMMAND']);
  });
});

describe('read replicas', () => {
  const placed = topology({ a: ['*'], r: ['proposer', 'learner'], s: ['proposer', 'learner'] });

  test('do not block writes while they are down', async () => {
    const cluster = await new LedgerCluster(placed).boot();
    expect(await cluster.stop('r', 's').answer(cluster.on('a').charge(undefined, { deadline: 100 }))).toBe(1);
  });

  test('outvote nobody, and serve the confirmed state', async () => {
    const cluster = await new LedgerCluster(placed).boot({ r: 2, s: 2 });
    expect(await cluster.answer(cluster.on('r').charge())).toBe(1);
    expect(await cluster.answer(cluster.on('s').entries())).toEqual([1]);
  });
});

test('new members that replay the log differently do not outvote the writes of the old ones', async () => {
  const cluster = await new LedgerCluster().boot();
  expect(await cluster.answer(cluster.on('a').charge())).toBe(1);
  for (const [leaving, joining] of Object.entries({ c: 'd', b: 'e', a: 'f' })) {
    await cluster.settle(
      cluster
        .deploy(joining, 2, { joins: true })
        .node('a')
        .members.change({ add: [joining], remove: [leaving] }),
    );
    cluster.kill(leaving);
  }
  expect(await cluster.run(3000).answer(cluster.on('d').charge())).toBe(2);
  expect(await cluster.answer(cluster.on('f').entries())).toEqual([1, 2]);
});

describe('cost', () => {
  /** Returns the message delays and the syncs of a write from the leader's node. */
  const costOf = async (cluster: LedgerCluster) => {
    for (let i = 0; i < 3; i++) await cluster.run(50).answer(cluster.on('a').note(1));
    let syncs = 0;
    for (const id of cluster.topology.nodes) cluster.disk(id).impair((operation) => void (syncs += Number(/sync|Durably/.test(operation))));
    const before = cluster.run(50).scheduler.now();
    cluster.outcome(cluster.node('a').of(cluster.program('a').group).submit$(['note', 1]));
    const delays = Math.floor((cluster.scheduler.now() - before) / MESSAGE_DELAY_MS);
    cluster.run(200);
    return { delays, syncs };
  };

  test.each([
    ['three nodes', undefined, false, 0],
    ['five nodes', FIVE, false, 2],
    ['Fast Paxos', undefined, true, 1],
  ])('with %s, a write takes no extra sync, and few extra message delays', async (_, placed, isFast, extraDelays) => {
    const alone = await costOf(await new LedgerCluster(placed, { isFast, confirm: false }).boot());
    expect(await costOf(await new LedgerCluster(placed, { isFast }).boot())).toEqual({ ...alone, delays: alone.delays + extraDelays });
  });

  test('without a fast quorum, Fast Paxos confirms as quickly as Multi-Paxos', async () => {
    const [fast, classic] = [await new LedgerCluster(undefined, { isFast: true }).boot(), await new LedgerCluster().boot()];
    expect(await costOf(fast.stop('c').run(5000))).toEqual(await costOf(classic.stop('c').run(5000)));
  });

  test.each([
    ['a', 4],
    ['b', 6],
  ])('if the followers cannot exchange their fast votes, a write on %s takes at most %i message delays', async (id, delays) => {
    const cluster = await new LedgerCluster(undefined, { isFast: true }).boot();
    cluster.network.partition(['b'], ['c']);
    const client = cluster.run(3000).node(id).of(cluster.program(id).group);
    const delaysOfWrite = (): number => {
      const before = cluster.run(50).scheduler.now();
      cluster.outcome(client.submit$(['note', 1]));
      return Math.floor((cluster.scheduler.now() - before) / MESSAGE_DELAY_MS);
    };
    expect(Math.max(...Array.from({ length: 60 }, delaysOfWrite).slice(10))).toBeLessThanOrEqual(delays);
  });

  const codec = { encode: (value: { total: number }) => Uint8Array.of(value.total), decode: ([total = 0]: Uint8Array) => ({ total }) };
  const rules = { initial: { total: 0 }, apply: (value: { total: number }, _: number) => ++value.total, read: () => 0 };
  const custom = () => ({ apply: (_: number) => 1, query: () => 0, snapshot: () => [], restore: () => {} });

  test.each([
    ['a value', state(rules), true],
    ['a value with stateCodec', state({ ...rules, stateCodec: codec }), false],
    ['a custom state machine', stateMachine(custom), false],
  ])('the writes of %s are confirmed only if it is tracked', (_, machine, isConfirmed) => {
    const part = group('total', multiPaxos({ format: 11 }), machine as ReturnType<typeof stateMachine<number, number, unknown, number>>);
    const cluster = new VirtualCluster({ parts: [part] }).startAll();
    const written = follow(cluster.node('a').of(part).submit$(1));
    cluster.run(1000);
    const kept: string[] = [];
    for (const storage of cluster.storages.values()) storage.keepUnsynced = ({ role }) => kept.push(role) > 0;
    cluster.outcome(cluster.node('a').of(part).submit$(1));
    expect([written.value, kept.length > 0]).toEqual([1, isConfirmed]);
  });
});

test('a storage without keepUnsynced keeps the confirmed state in its log', async () => {
  const programs = [1, 2].map((fee) => ledgerWith(() => fee)) as [Ledger, Ledger];
  const cluster = new VirtualCluster({ topology: colocated(['a']), mayFail: true });
  cluster.storages.set('a', Object.assign(new MemoryStorage(), { keepUnsynced: undefined }));
  cluster.start('a', { parts: [programs[0]] });
  expect(await cluster.settle(cluster.node('a').of(programs[0]).charge())).toBe(1);
  cluster.stop('a').start('a', { parts: [programs[1]] });
  expect(cluster.run(3000).failures).toMatchObject([{ code: 'REPLAY_DIFFERS' }]);
});

test.each([10, 11, 12])('a value sends the messages of confirmation only in format 11: format %i', async (format) => {
  const kinds = new Set<string>();
  const taps = ['proposer', 'acceptor', 'learner'].map((role) =>
    decorate(role, (actor) => (mailbox$, context) => actor(mailbox$.pipe(tap(({ message }) => kinds.add(message.kind))), context)),
  );
  const fee = uniqueFees();
  const ledger = ledgerWith(fee, settingsFor(format));
  const cluster = new VirtualCluster({ topology: WITH_WITNESS, parts: [ledger, ...taps], mayFail: true }).startAll();
  const charge = () =>
    cluster.settle(
      cluster
        .node('a')
        .of(ledger)
        .charge(undefined, SOON)
        .catch(() => {}),
    );
  for (let i = 0; i < 3; i++) await charge();
  cluster.stop('b').run(12_000);
  await charge();
  const confirming = ['synod:confirmationReport', 'synod:witnessRequest', 'synod:writeRefusal'];
  expect(confirming.filter((kind) => kinds.has(kind))).toEqual(format === 11 ? confirming : []);
});
