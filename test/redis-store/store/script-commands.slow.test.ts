import { expect, test } from 'vitest';
import { FIRST_SCRIPTS, LEADERLESS_COMMANDS, SECOND_SCRIPTS } from '../../../packages/redis-store/src/store/commands.js';
import { FIRST_EDITION } from '../../../packages/redis-store/src/store/lua/environment-versions.js';
import { Interpreter } from '../../../packages/redis-store/src/store/lua/interpreter.js';
import { PRELUDE } from '../../../packages/redis-store/src/store/lua/prelude.js';
import type { Call } from '../../../packages/redis-store/src/store/request-types.js';
import { call, plain, Replica } from '../support/store.js';

/** Each script with what it returns, in JSON. */
const returns = (text: string, replica = new Replica()): void => {
  for (const line of text.trim().split('\n')) {
    const [script, expected] = line.trim().split(' -> ') as [string, string];
    const reply = replica.run('EVAL', script, 2, 'k1', 'k2', 'a1', 'a2');
    expect(`${script} -> ${JSON.stringify(reply)}`).toBe(`${script} -> ${expected}`);
  }
};

test('a script converts arguments and results as in Redis', () => {
  returns(`
    return {KEYS, ARGV} -> [["k1","k2"],["a1","a2"]]
    return {1, 'a', 2.9, -2.9, true, false, {3}, nil, 4} -> [1,"a",2,-2,1,null,[3]]
    return redis.call('SET', KEYS[1], 0.1) -> "OK"
    return redis.call('GET', KEYS[1]) -> "0.1"
    return redis.call('GET', 'none') == false -> 1
    return redis.call('MGET', KEYS[1], KEYS[2]) -> ["0.1",null]
    return redis.call('SET', KEYS[1], 1e17).ok .. redis.call('GET', KEYS[1]) -> "OK100000000000000000"
    return tonumber('0x10') + tonumber(' 5 ') -> 21
    return tostring(10/2) .. ' ' .. tostring(2^63) -> "5 9.2233720368548e+18"
    return redis.status_reply('FINE') -> "FINE"
    return redis.error_reply('MY error') -> "(error) MY error"
    return redis.error_reply('-MY error') -> "(error) MY error"
    return redis.error_reply('LOCKED') -> "(error) ERR LOCKED"
    return {redis.call('PING'), redis.call('ping', 'x'), redis.call('ECHO', 'y')} -> ["PONG","x","y"]
    return redis.pcall('ECHO') -> "(error) ERR Wrong number of args calling Redis command from script"
    return {redis.REDIS_VERSION, redis.REDIS_VERSION_NUM} -> ["7.2.0",459264]
    return {bit.band(6, 3), bit.bor(6, 3), bit.bxor(6, 3), bit.bnot(0), bit.lshift(1, 33), bit.rshift(-1, 28), bit.arshift(-8, 1)} -> [2,7,5,-1,2,15,-4]
    return {bit.band('6', '0x3'), pcall(bit.band, 'x')} -> [2,null,"bad argument #1 to '?' (number expected, got string)"]
    return {bit.rol(1, -1), bit.ror(1, 1), bit.bswap(1), bit.tobit(2^32 + 5), bit.tohex(-1), bit.tohex(255, 4), bit.tohex(255, -4)} -> [-2147483648,-2147483648,16777216,5,"ffffffff","00ff","00FF"]
    return redis.sha1hex('') -> "da39a3ee5e6b4b0d3255bfef95601890afd80709"
    return redis.call('TIME') -> ["1000","0"]
    redis.call('SELECT', 3) redis.call('SET', 'there', 1) return redis.call('DBSIZE') -> 1
    return redis.call('DBSIZE') -> 1`);
});

test('cjson encodes and decodes JSON', () => {
  returns(`
    return cjson.encode({1, {a = 1.5}, {}, true, cjson.null, 'x/"\\n'}) -> "[1,{\\"a\\":1.5},{},true,null,\\"x\\\\/\\\\\\"\\\\n\\"]"
    return cjson.decode('{"a":[1,2,{"b":"c"}]}').a[3].b -> "c"
    return cjson.decode('["\\\\u00e9\\\\u0041"]') -> ["Ã©A"]
    return cjson.decode('[null]')[1] == cjson.null -> 1`);
});

test('cjson has the settings of Redis, separately for each cjson.new(), and reports the line of an invalid one', () => {
  returns(
    `
    return {cjson.encode_max_depth(), cjson.decode_max_depth(), cjson.encode_number_precision(), cjson.encode_sparse_array()} -> [1000,1000,14,null,2,10]
    local j = cjson.new() j.encode_number_precision(3) return {j.encode({3.14159, 1e20, 123456}), cjson.encode(3.14159)} -> ["[3.14,1e+20,1.23e+05]","3.14159"]
    cjson.encode_sparse_array(true) return cjson.encode({[1000] = 1}) -> "{\\"1000\\":1}"
    cjson.encode_invalid_numbers(true) return cjson.encode({1/0, -1/0}) -> "[inf,-inf]"
    return {cjson.encode_invalid_numbers('null'), cjson.encode({1/0})} -> ["null","[null]"]
    local j = cjson.new() j.encode_max_depth(1) return {pcall(j.encode, {{1}})} -> [null,"Cannot serialise, excessive depth (2)"]
    local j = cjson.new() j.decode_max_depth(1) return {pcall(j.decode, '[[1]]')} -> [null,"Found too many nested data structures (2)"]
    return {cjson.encode_keep_buffer(false), cjson.decode_invalid_numbers(), cjson._VERSION} -> [null,1,"2.1.0"]`,
  );
  const replica = new Replica();
  expect(replica.run('EVAL', '\ncjson.encode_max_depth(0)', 0)).toMatch(
    /^\(error\) ERR user_script:2: bad argument #1 \(expected integer between 1 and 2147483647\) script: .*, on @user_script:2\.$/,
  );
  expect(replica.run('EVAL', '\nreturn cjson.encode(1/0)', 0)).toMatch(/^\(error\) ERR user_script:2: Cannot serialise number/);
});

/** The expected values are the replies of the second release. */
test('scripts of the first sandbox keep their released behavior, and EPaxos proposes no later command', () => {
  const released = FIRST_SCRIPTS.get('EVAL')!;
  expect(['EVAL', 'SET', 'SCAN', 'LPUSH'].map((name) => LEADERLESS_COMMANDS.get(name)?.op)).toEqual([54, 27, 20, undefined]);
  const replica = new Replica();
  const run = (source: string): unknown => plain(replica.runAll({ command: released, args: [source, '0'] })[0]!);
  expect(
    run("return {tostring(math.random()), redis.error_reply('LOCKED').err, tostring({}), tostring(rawget(redis, 'REDIS_VERSION'))}"),
  ).toEqual([...['0', 'LOCKED', 'table: 0x4079e0', 'nil']]);
  // The point at which memory is exhausted.
  expect(run('local n, t = 0, {} pcall(function() while true do n = n + 1 t[n] = {n} end end) return n')).toBe(131_073);
});

test('the RNG seed differs for each slot and script, and is the same on every replica', () => {
  const [one, other] = [new Replica(), new Replica()];
  const script = call('EVAL', "return tostring(math.random()) .. ' ' .. math.random(1000000)", 0);
  const drawn = [1, 2, 3, 4].flatMap(() => one.runAll(script, script));
  expect(new Set(drawn).size).toBe(drawn.length);
  expect([1, 2, 3, 4].flatMap(() => other.runAll(script, script))).toEqual(drawn);
  expect(one.run('EVAL', 'math.randomseed(7) local a = math.random() math.randomseed(7) return a == math.random()', 0)).toBe(1);
  const rare = Array.from({ length: 200 }, () => one.run('EVAL', 'return math.random() < 0.1', 0)).filter((reply) => reply === 1);
  expect(rare.length).toBeGreaterThan(5);
  expect(rare.length).toBeLessThan(50);
});

test('patterns match as in Lua', () => {
  returns(`
    return {string.find('hello', 'l+')} -> [3,4]
    return {string.find('a.b', '.', 2, true)} -> [2,2]
    return {string.match('2024-01-02', '^(%d+)-(%d+)')} -> ["2024","01"]
    return {string.match('hello', '()ll()')} -> [3,5]
    return {string.match('  trim  ', '^%s*(.-)%s*$')} -> ["trim"]
    return {string.gsub('hello', '', '-')} -> ["-h-e-l-l-o-",6]
    return {string.gsub('$x is $y', '%$(%w+)', {x = 'one'})} -> ["one is $y",2]
    return {string.gsub('abc', '%w', function(c) return c == 'b' and 'X' end)} -> ["aXc",3]
    return {string.find('f(a(b)c)d', '%b()')} -> [2,8]
    return {string.gsub('THE END', '%f[%a]%a+', 'w')} -> ["w w",2]
    local r = {} for k, v in string.gmatch('a=1, b=2', '(%w+)=(%w+)') do r[#r + 1] = k .. v end return r -> ["a1","b2"]`);
});

test('errors report their cause and line, and earlier writes persist', () => {
  const replica = new Replica();
  expect(replica.run('EVAL', "redis.call('SET', 'a', 'x')\nredis.call('INCR', 'a')", 0)).toMatch(
    /^\(error\) ERR value is not an integer or out of range script: [0-9a-f]{40}, on @user_script:2\.$/,
  );
  expect(replica.ask('GET', 'a')).toBe('x');
  expect(replica.run('EVAL', "return redis.pcall('INCR', 'a').err", 0)).toBe('ERR value is not an integer or out of range');
  expect(replica.run('EVAL', "return {pcall(redis.call, 'INCR', 'a')}", 0)).toEqual([null, 'ERR value is not an integer or out of range']);
  expect(replica.run('EVAL', 'return nonsense', 0)).toMatch("attempted to access nonexistent global variable 'nonsense'");
  expect(replica.run('EVAL', 'x = 1', 0)).toMatch('Attempt to modify a readonly table');
  expect(replica.run('EVAL', 'this is no Lua', 0)).toMatch(/^\(error\) ERR Error compiling script \(new function\): user_script:1:/);
  expect(replica.run('EVAL', "redis.call('PFADD', 'l', 1)", 0)).toMatch('the store has no HyperLogLogs: see the table of commands');
  expect(replica.run('EVAL_RO', "redis.call('DEL', 'a')", 0)).toMatch('Write commands are not allowed from read-only scripts');
  expect(replica.run('EVAL', 'return 1', 1)).toBe("(error) ERR Number of keys can't be greater than number of args");
});

test('an endless script is aborted and leaves no trace', () => {
  const replica = new Replica();
  replica.run('MSET', 'a', 1, 'b', 2);
  replica.run('EXPIRE', 'b', 100);
  const { digest } = replica;
  const writes = `redis.call('SET', 'a', 9, 'EX', 5) redis.call('DEL', 'b') redis.call('SET', 'c', 1)
    redis.call('SWAPDB', 0, 1) redis.call('SELECT', 2) redis.call('SET', 'd', 1) redis.call('FLUSHALL') redis.call('SET', 'e', 1)`;
  for (const endless of ['while true do end', 'while true do pcall(function() while true do end end) end'])
    expect(replica.run('EVAL', `${writes} ${endless}`, 0)).toMatch(/ERR the script took more than \d+ steps.*; nothing happened/);
  expect(replica.digest).toBe(digest);
  expect([replica.ask('MGET', 'a', 'b', 'c'), replica.run('TTL', 'b')]).toEqual([['1', '2', null], 100]);
});

test('no script exceeds its memory or stack limit', () => {
  const replica = new Replica();
  const reply = (script: string): unknown => replica.run('EVAL', script, 0);
  expect(reply("local s = 'x' while true do s = s .. s end")).toMatch(/12 MiB.*nothing happened/);
  expect(reply("return string.rep('x', 1e9)")).toMatch(/12 MiB.*nothing happened/);
  expect(reply('local function f() return 1 + f() end return f()')).toMatch('stack overflow');
  expect(reply('local t = {} t[1] = t return t')).toMatch('stack limit');
  expect(reply('return 1')).toBe(1);
});

/** Takes a step in each round. */
const rounds = (count: number, first = ''): Call => call('EVAL', `${first} for i = 1, ${count} do end return 1`, 0);

test('a batch stops after a slow script', () => {
  const replica = new Replica();
  expect(replica.runAll(call('SET', 'a', 1), rounds(6e6), call('SET', 'a', 2)).map(plain)).toEqual(['OK', 1]);
  expect(replica.ask('GET', 'a')).toBe('1');
});

test.each([
  ['together exceed the step limit', rounds(3e7), 'took more than 50000000 steps'],
  ['need too much memory', call('EVAL', "redis.call('SET', 'c', 1) local t = {} for i = 1, 1e6 do t[i] = {} end", 0), '12 MiB'],
  ['get too large arguments', call('EVAL', 'return #_G.ARGV', 0, ...[...'abcd'].map((letter) => letter.repeat(4 << 20))), '12 MiB'],
])('a transaction is rolled back if its scripts %s', (_, last, why) => {
  const replica = new Replica();
  replica.run('RPUSH', 'list', 'a');
  const { digest } = replica;
  const writes = "redis.call('RPUSH', 'list', 'c') redis.call('SELECT', 1) redis.call('ZADD', 'z', 1, 'a')";
  const calls = [call('RPUSH', 'list', 'b'), rounds(1, writes), call('LPOP', 'list'), rounds(3e7, writes), call('SET', 'a', 1)];
  const [aborted] = replica.runAll({ transaction: [...calls, last, call('SET', 'b', 1)] });
  expect(plain(aborted!)).toMatch(new RegExp(`^.error. EXECABORT .*${why}.*; nothing happened`));
  expect([replica.digest, replica.ask('LRANGE', 'list', 0, -1)]).toEqual([digest, ['a']]);
  expect(plain(replica.runAll({ transaction: calls })[0]!)).toEqual([2, 1, 'a', 1, 'OK']);
  expect(replica.ask('LRANGE', 'list', 0, -1)).toEqual(['b', 'c', 'c']);
});

test('a script that fails in a transaction rolls back no other call, as in Redis', () => {
  const replica = new Replica();
  const failing = call('EVAL', "redis.call('INCR', 'a') error('no')", 0);
  const [replies] = replica.runAll({ transaction: [call('INCR', 'a'), failing, call('INCR', 'a')] });
  expect(plain(replies!)).toEqual([1, expect.stringContaining('no'), 3]);
});

test.each([FIRST_SCRIPTS, LEADERLESS_COMMANDS, SECOND_SCRIPTS])(
  'scripts in old log formats share 5 million steps per transaction, and a stopped one rolls back no other call (%#)',
  (scripts) => {
    const long = { ...rounds(3e6), command: scripts.get('EVAL')! };
    const stopped = '(error) ERR the script took more than 5000000 steps, with those before it in its transaction; nothing happened';
    const [replies] = new Replica().runAll({ transaction: [long, long, { ...long, args: ['return 1', '0'] }, call('INCR', 'a')] });
    expect(plain(replies!)).toEqual([1, stopped, stopped, 1]);
    const replica = new Replica();
    const [lacking] = replica.runAll({ ...long, args: ["redis.call('SET', 'a', 1) return string.rep('x', 1e9)", '0'] });
    expect([plain(lacking!), replica.ask('GET', 'a')]).toEqual([expect.stringContaining('not enough memory'), '1']);
  },
);

test('earlier scripts do not affect the addresses, random numbers or memory of a script', () => {
  const before = [new Replica(), new Replica(1)] as const;
  before[0].run('EVAL', 'math.randomseed(7) local t = {} for i = 1, 1e4 do t[i] = {i} end string.format = nil return math.random()', 0);
  const probe =
    'local t = {} for i = 1, 20 do t[{}] = i end local r = {tostring(t), math.random(1e9)} for _, v in pairs(t) do r[#r + 1] = v end return r';
  expect(before[0].run('EVAL', probe, 0)).toEqual(before[1].run('EVAL', probe, 0));

  const nothing = (): number => 0;
  const names = ['find', 'match', 'seek', 'gsub', 'spend', 'sha1hex', 'call', 'pcall', 'encode', 'decode', 'null'];
  const lua = new Interpreter(Object.fromEntries(names.map((name) => [name, nothing])), PRELUDE, FIRST_EDITION.texts);
  const heap = Buffer.from(lua.api.memory.buffer, lua.api.emscripten_stack_get_base());
  const data = Buffer.from(lua.api.memory.buffer, 0, lua.api.emscripten_stack_get_end());
  const pristine = [Buffer.from(heap), Buffer.from(data)];
  for (const source of ["local t = {} for i = 1, 3e4 do t[i] = 'x' .. i end", "local s = 'x' while true do s = s .. s end"]) {
    lua.run(1e9, (state) => {
      lua.load(state, source, 'test');
      lua.api.lua_pcall(state, 0, 0, 1);
    });
    const found = lua.run(1, () => [heap.equals(pristine[0]!), data.equals(pristine[1]!)]);
    expect(found).toEqual([true, true]);
  }
});

test('EVALSHA runs any script that was loaded or run before, also after a snapshot', () => {
  const replica = new Replica();
  const hash = 'e0e1f9fabfc9d4800c877a703b823ac0578ff8db';
  expect(replica.run('EVALSHA', hash, 0)).toBe('(error) NOSCRIPT No matching script. Please use EVAL.');
  expect(replica.run('SCRIPT', 'LOAD', 'return 1')).toBe(hash);
  expect(replica.run('SCRIPT', 'EXISTS', hash.toUpperCase(), 'none')).toEqual([1, 0]);
  const copy = new Replica();
  copy.machine.restore([...replica.machine.snapshot()]);
  expect(copy.run('EVALSHA', hash, 0)).toBe(1);
  expect(copy.run('SCRIPT', 'FLUSH')).toBe('OK');
  expect(copy.run('EVALSHA', hash, 0)).toMatch('NOSCRIPT');
  expect(copy.run('SCRIPT', 'LOAD', 'no Lua')).toMatch('Error compiling script');
});

test('in a script, blocking commands return immediately', () => {
  returns(`
    return redis.call('BLPOP', 'l', 0) -> null
    return redis.call('RPUSH', 'l', 'a', 'b') -> 2
    return redis.call('BLPOP', 'l', 0) -> ["l","a"]
    return redis.call('BLMOVE', 'l', 'm', 'LEFT', 'LEFT', 0) -> "b"
    return redis.call('BZPOPMIN', 'z', 0) -> null
    return redis.pcall('XREAD', 'BLOCK', 0, 'STREAMS', 'x', '$') -> "(error) ERR xread command is not allowed with BLOCK option from scripts"
    return redis.call('XREAD', 'STREAMS', 'BLOCK', 0) -> null
  `);
});

test('a shebang line accepts only known engines, options and flags', () => {
  const replica = new Replica();
  const problems = ['#!python\n', '#!lua name=x\n', '#!lua flags=no-writes,fast\n', '#!lua'].map((line) =>
    replica.run('EVAL', `${line}return 1`, 0),
  );
  expect(problems).toEqual([
    '(error) ERR Unexpected engine in script shebang: #!python',
    '(error) ERR Unknown lua shebang option: name=x',
    '(error) ERR Unexpected flag in script shebang: fast',
    '(error) ERR Invalid script shebang',
  ]);
  expect(replica.run('EVAL', '#!lua flags=no-writes,allow-stale\nreturn 1', 0)).toBe(1);
});
