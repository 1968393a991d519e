import { expect, test, vi } from 'vitest';
import { WAIT_TIMEOUT_MS } from '../../../support/probe.js';
import { LocalClient } from '../../support/local-client.js';
import { RawClient } from '../../support/raw-client.js';
import { startServer } from '../../support/server.js';
import { Replica } from '../../support/store.js';
import { transcript } from '../../support/transcript.js';

test('each entry is delivered to one consumer of a group, and is pending until it is acknowledged', () => {
  transcript(`
    XGROUP CREATE s g $ -> (error) ERR The XGROUP subcommand requires the key to exist. Note that for CREATE you may want to use the MKSTREAM option to create an empty stream automatically.
    XGROUP CREATE s g $ MKSTREAM -> OK
    XGROUP CREATE s g $ -> (error) BUSYGROUP Consumer Group name already exists
    XADD s 1-1 a 1 -> 1-1
    XADD s 2-1 a 2 -> 2-1
    XADD s 3-1 a 3 -> 3-1
    XREADGROUP GROUP g bob COUNT 2 STREAMS s > -> [["s",[["1-1",["a","1"]],["2-1",["a","2"]]]]]
    XREADGROUP GROUP g eve STREAMS s > -> [["s",[["3-1",["a","3"]]]]]
    XREADGROUP GROUP g eve STREAMS s > -> nil
    XREADGROUP GROUP g bob STREAMS s 0 -> [["s",[["1-1",["a","1"]],["2-1",["a","2"]]]]]
    XREADGROUP GROUP g bob STREAMS s 1-1 -> [["s",[["2-1",["a","2"]]]]]
    XREADGROUP GROUP g bob STREAMS s $ -> (error) ERR The $ ID is meaningless in the context of XREADGROUP: you want to read the history of this consumer by specifying a proper ID, or use the > ID to get new messages. The $ ID would just return an empty result set.
    XREADGROUP GROUP h bob STREAMS s > -> (error) NOGROUP No such key 's' or consumer group 'h' in XREADGROUP with GROUP option
    XREADGROUP COUNT 1 BLOCK 5 STREAMS s > -> (error) ERR Missing GROUP option for XREADGROUP
    XREAD GROUP g bob STREAMS s > -> (error) ERR The GROUP option is only supported by XREADGROUP. You called XREAD instead.
    XREAD STREAMS s > -> (error) ERR The > ID can be specified only when calling XREADGROUP using the GROUP <group> <consumer> option.
    XPENDING s g -> [3,"1-1","3-1",[["bob","2"],["eve","1"]]]
    XPENDING s h -> (error) NOGROUP No such key 's' or consumer group 'h'
    XACK s g 1-1 1-1 9-9 -> 1
    XACK s h 1-1 -> 0
    XACK s g x -> (error) ERR Invalid stream ID specified as stream command argument
    XPENDING s g -> [2,"2-1","3-1",[["bob","1"],["eve","1"]]]
    XDEL s 2-1 -> 1
    XREADGROUP GROUP g bob STREAMS s 0 -> [["s",[["2-1",null]]]]
    XCLAIM s g eve 0 2-1 3-1 JUSTID -> ["3-1"]
    XCLAIM s g bob 0 3-1 -> [["3-1",["a","3"]]]
    XCLAIM s g bob 100000 3-1 -> []
    XCLAIM s g bob 0 1-1 -> []
    XCLAIM s g bob 0 1-1 FORCE RETRYCOUNT 7 JUSTID -> ["1-1"]
    XCLAIM s g bob 0 1-1 NONSENSE -> (error) ERR Unrecognized XCLAIM option 'NONSENSE'
    XCLAIM s h bob 0 1-1 -> (error) NOGROUP No such key 's' or consumer group 'h'
    XAUTOCLAIM s g eve 0 - COUNT 1 -> ["3-1",[["1-1",["a","1"]]],[]]
    XAUTOCLAIM s g eve 0 0 JUSTID -> ["0-0",["1-1","3-1"],[]]
    XAUTOCLAIM s g eve 0 0 COUNT 0 -> (error) ERR COUNT must be > 0
    XINFO GROUPS s -> [["name","g","consumers",2,"pending",2,"last-delivered-id","3-1","entries-read",3,"lag",0]]
  `);
});

test('a group reports its lag, unless unread entries may have been deleted', () => {
  transcript(`
    XGROUP CREATE s g $ MKSTREAM -> OK
    XADD s 1-1 a 1 -> 1-1
    XADD s 2-1 a 2 -> 2-1
    XADD s 3-1 a 3 -> 3-1
    XDEL s 2-1 -> 1
    XREADGROUP GROUP g joe STREAMS s > -> [["s",[["1-1",["a","1"]],["3-1",["a","3"]]]]]
    XINFO STREAM s -> ["length",2,"radix-tree-keys",1,"radix-tree-nodes",2,"last-generated-id","3-1","max-deleted-entry-id","2-1","entries-added",3,"recorded-first-entry-id","1-1","groups",1,"first-entry",["1-1",["a","1"]],"last-entry",["3-1",["a","3"]]]
    XINFO CONSUMERS s h -> (error) NOGROUP No such consumer group 'h' for key name 's'
    XINFO GROUPS none -> (error) ERR no such key
    XGROUP CREATECONSUMER s g joe -> 0
    XGROUP CREATECONSUMER s g joe -> 0
    XGROUP DELCONSUMER s g eve -> 0
    XGROUP DELCONSUMER s g eve -> 0
    XPENDING s g -> [2,"1-1","3-1",[["joe","2"]]]
    XGROUP SETID s g 0 -> OK
    XREADGROUP GROUP g bob NOACK COUNT 1 STREAMS s > -> [["s",[["1-1",["a","1"]]]]]
    XPENDING s g -> [2,"1-1","3-1",[["joe","2"]]]
    XINFO GROUPS s -> [["name","g","consumers",2,"pending",2,"last-delivered-id","1-1","entries-read",null,"lag",null]]
    XGROUP SETID s g 0 ENTRIESREAD -3 -> (error) ERR value for ENTRIESREAD must be positive or -1
    XGROUP SETID s h 0 -> (error) NOGROUP No such consumer group 'h' for key name 's'
    XGROUP CREATE s early 0-0 ENTRIESREAD 1 -> OK
    XINFO GROUPS s -> [["name","early","consumers",0,"pending",0,"last-delivered-id","0-0","entries-read",1,"lag",null],["name","g","consumers",2,"pending",2,"last-delivered-id","1-1","entries-read",null,"lag",null]]
    XGROUP DESTROY s early -> 1
    XGROUP DESTROY s early -> 0
    XGROUP DESTROY none early -> (error) ERR The XGROUP subcommand requires the key to exist. Note that for CREATE you may want to use the MKSTREAM option to create an empty stream automatically.
    XSETID s 2-1 -> (error) ERR The ID specified in XSETID is smaller than the target stream top item
    XSETID s 9-1 ENTRIESADDED 1 -> (error) ERR The entries_added specified in XSETID is smaller than the target stream length
    XSETID s 9-1 ENTRIESADDED 100 MAXDELETEDID 4-0 -> OK
    XSETID s 3-5 -> (error) ERR The ID specified in XSETID is smaller than current max_deleted_entry_id
    XSETID none 1-1 -> (error) ERR no such key
    XADD s 9-1 a 1 -> (error) ERR The ID specified in XADD is equal or smaller than the target stream top item
    XINFO STREAM s -> ["length",2,"radix-tree-keys",1,"radix-tree-nodes",2,"last-generated-id","9-1","max-deleted-entry-id","4-0","entries-added",100,"recorded-first-entry-id","1-1","groups",1,"first-entry",["1-1",["a","1"]],"last-entry",["3-1",["a","3"]]]
    XTRIM s MAXLEN 0 -> 2
    XINFO STREAM s -> ["length",0,"radix-tree-keys",0,"radix-tree-nodes",1,"last-generated-id","9-1","max-deleted-entry-id","4-0","entries-added",100,"recorded-first-entry-id","0-0","groups",1,"first-entry",null,"last-entry",null]
    XINFO GROUPS s -> [["name","g","consumers",2,"pending",2,"last-delivered-id","1-1","entries-read",null,"lag",0]]
    XADD s 10-1 a 1 -> 10-1
    XINFO GROUPS s -> [["name","g","consumers",2,"pending",2,"last-delivered-id","1-1","entries-read",null,"lag",1]]
  `);
});

test('idle times use log time, and a restored replica has the groups', () => {
  const replica = new Replica();
  const run = (line: string): unknown => replica.run(...(line.split(' ') as [string, ...string[]]));
  for (const line of ['XADD s 1-1 a 1', 'XADD s 2-1 a 2', 'XGROUP CREATE s g 0', 'XREADGROUP GROUP g ann COUNT 1 STREAMS s >']) run(line);
  replica.time += 500;
  run('XREADGROUP GROUP g bob STREAMS s >');
  replica.time += 250;
  expect(run('XPENDING s g IDLE 600 - + 10')).toEqual([['1-1', 'ann', 750, 1]]);
  const restored = new Replica(replica.index);
  restored.time = replica.time;
  restored.machine.restore([...replica.machine.snapshot()]);
  expect(restored.digest).toBe(replica.digest);
  expect(restored.run('XINFO', 'STREAM', 's', 'FULL')).toEqual(run('XINFO STREAM s FULL'));
  expect(run('XINFO CONSUMERS s g')).toEqual([
    ['name', 'ann', 'pending', 1, 'idle', 750, 'inactive', 750],
    ['name', 'bob', 'pending', 1, 'idle', 250, 'inactive', 250],
  ]);
});

test('a command that changed a group can be rolled back', () => {
  const replica = new Replica();
  for (const line of ['XADD s 1-1 a 1', 'XGROUP CREATE s g 0']) replica.run(...(line.split(' ') as [string, ...string[]]));
  const before = replica.digest;
  const script = "redis.call('XREADGROUP', 'GROUP', 'g', 'ann', 'STREAMS', 's', '>'); while true do end";
  expect(replica.run('EVAL', script, 0)).toMatch(/nothing happened/);
  expect(replica.digest).toBe(before);
});

test('an entry wakes one consumer of each group, and a deleted group returns an error', async () => {
  const store = new LocalClient();
  const port = await startServer({}, store);
  const [ann, bob, eve, writer] = await Promise.all([1, 2, 3, 4].map(() => RawClient.to(port)));
  writer!.send('XGROUP CREATE s g $ MKSTREAM\r\nXGROUP CREATE s h $\r\n');
  await writer!.expect('+OK\r\n+OK\r\n');
  const waiting = async (client: RawClient, group: string, name: string, count: number): Promise<void> => {
    client.send(`XREADGROUP GROUP ${group} ${name} BLOCK 0 STREAMS s >\r\n`);
    await vi.waitFor(() => expect(store.sent.filter((sent) => sent === 'write XREADGROUP')).toHaveLength(count), WAIT_TIMEOUT_MS);
  };
  await waiting(ann!, 'g', 'ann', 1);
  await waiting(bob!, 'g', 'bob', 2);
  await waiting(eve!, 'h', 'eve', 3);
  writer!.send('XADD s 1-1 a 1\r\n');
  const entry = '*1\r\n*2\r\n$1\r\ns\r\n*1\r\n*2\r\n$3\r\n1-1\r\n*2\r\n$1\r\na\r\n$1\r\n1\r\n';
  await ann!.expect(entry);
  await eve!.expect(entry);
  writer!.send('XGROUP DESTROY s g\r\n');
  await bob!.expect("-NOGROUP No such key 's' or consumer group 'g' in XREADGROUP with GROUP option\r\n");
});

test('a blocked consumer gets an error when its stream is deleted', async () => {
  const store = new LocalClient();
  const port = await startServer({}, store);
  const [consumer, writer] = [await RawClient.to(port), await RawClient.to(port)];
  const gone = "-NOGROUP No such key 's' or consumer group 'g' in XREADGROUP with GROUP option\r\n";
  const WRONG = '-WRONGTYPE Operation against a key holding the wrong kind of value\r\n';
  let count = 0;
  for (const [line, reply] of [
    ['DEL s', gone],
    ['FLUSHALL', gone],
    ['SET s 1', WRONG],
  ] as const) {
    writer.send('DEL s\r\nXGROUP CREATE s g $ MKSTREAM\r\n');
    await writer.pass('+OK\r\n');
    consumer.send('XREADGROUP GROUP g ann BLOCK 0 STREAMS s >\r\n');
    count++;
    await vi.waitFor(
      () => expect(store.sent.filter((sent) => sent === 'write XREADGROUP').length).toBeGreaterThanOrEqual(count),
      WAIT_TIMEOUT_MS,
    );
    writer.send(`${line}\r\n`);
    await consumer.expect(reply);
    count = store.sent.filter((sent) => sent === 'write XREADGROUP').length;
  }
});
