/** The parsers that `fuzz.ts` runs, each with the tokens of its language. */
import { deepStrictEqual, ok } from 'node:assert';
import { CronSchedule } from '../../packages/coordination/dist/cron-schedule.js';
import { envFileMistakes } from '../../packages/core/dist/text/env-file-mistakes.js';
import { nearest } from '../../packages/core/dist/text/option-names.js';
import { StatementSplitter } from '../../packages/operator/dist/command/sqlite/statement-splitter.js';
import { parseQuorumRule } from '../../packages/operator/dist/parse-quorum-rule.js';
import { ProtocolError, RequestReader } from '../../packages/redis-store/dist/server/request-reader.js';
import { toResp } from '../../packages/redis-store/dist/server/resp-encoder.js';
import { STORE_COMMANDS } from '../../packages/redis-store/dist/store/commands.js';
import { GlobMatcher } from '../../packages/redis-store/dist/store/glob-matcher.js';
import { KeyValueMachine } from '../../packages/redis-store/dist/store/key-value-machine.js';
import { forbidCurrentTime } from '../../packages/sqlite/dist/deterministic-functions.js';
import { ParameterBinder } from '../../packages/sqlite/dist/parameter-binder.js';
import { withRecursionLimit } from '../../packages/sqlite/dist/recursion-limit.js';
import { hasDeferredKey, namesBeforeParenthesis, portableText } from '../../packages/sqlite/dist/sql-text.js';
import { classifyStatement } from '../../packages/sqlite/dist/statements/classify-statement.js';

export interface Target {
  readonly tokens: readonly string[];
  /** Typical beginnings, without which most inputs would be refused at once. */
  readonly starts?: readonly string[];
  /** Throws for any outcome but a result or the parser's own error. */
  run(input: string): void;
}

/** Splits at `·`, because tokens contain spaces. */
const listOf = (text: string): readonly string[] => text.split('·');

const allowing = (code: RegExp, parse: () => unknown): void => {
  try {
    parse();
  } catch (error) {
    if (!code.test(String((error as { readonly code?: string }).code))) throw error;
  }
};

/** Runs a Redis command on an empty store, and encodes its reply as a node does. */
const runCommand = (name: string, ...args: string[]): void => {
  const machine = new KeyValueMachine();
  const { result } = machine.codecs;
  const replies = machine.apply([{ command: STORE_COMMANDS.get(name)!, args }], { index: 1, time: 1 });
  ok(toResp(result.decode(result.encode(replies))[0]!, 3).endsWith('\r\n'));
};

const script = (source: string, tokens: string): Target => ({
  tokens: listOf(tokens),
  run: (input) => runCommand('EVAL', source, '0', input),
});

const commandsIn = (input: string, chunkBytes: number): unknown[] => {
  const commands: unknown[] = [];
  const reader = new RequestReader((words) => commands.push([...words]));
  const bytes = Buffer.from(input, 'latin1');
  try {
    for (let at = 0; at < bytes.length; at += chunkBytes) reader.push(bytes.subarray(at, at + chunkBytes));
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
    commands.push(error.message);
  }
  return commands;
};

const SQL = {
  starts: listOf('select ·with ·insert into t ·pragma a=·pragma ·savepoint ·alter table ·create trigger ·with t as(select 1 union select '),
  tokens: listOf(
    ` ·\n·\r·\u00a0·'·''·"·\`·[·]·--·/*·*/·(·)·;·,·a·1·?·?999999999·:a·@a·$a·as(·t as(select 1 union select ·union select ·where ·window ·not ·deferrable ·date(·end·\ud800`,
  ),
};

export const TARGETS: Readonly<Record<string, Target>> = {
  sql: {
    ...SQL,
    run(input) {
      const sql = portableText(input);
      allowing(/^SQLITE_/, () => classifyStatement(sql));
      ok(withRecursionLimit(sql).length >= sql.length && forbidCurrentTime(sql).length >= sql.length);
      new ParameterBinder(sql);
      hasDeferredKey(sql);
      Array.from(namesBeforeParenthesis(sql));
    },
  },
  'sql shell': {
    ...SQL,
    run(input) {
      const splitter = new StatementSplitter();
      for (const line of input.split('\n')) splitter.add(line);
      splitter.flush();
      ok(!splitter.isInStatement);
    },
  },
  resp: {
    tokens: listOf(`*1\r\n·*2\r\n·*65536\r\n·$1\r\na\r\n·$0\r\n\r\n·$200000\r\n·*·$·-·9·\r·\n·\r\n· ·"·'·\\·\\x4·a`),
    run: (input) => deepStrictEqual(commandsIn(input, 1 + (input.length >> 5)), commandsIn(input, input.length)),
  },
  glob: { tokens: listOf('*·?·[·]·^·-·\\·a·b'), run: (input) => void new GlobMatcher().matches(input, input.replaceAll('*', 'a')) },
  'redis numbers': {
    tokens: listOf('0·1·9·.·e·-·+·0x·p·f·inf·nan·(· ·*'),
    run(input) {
      runCommand('INCRBYFLOAT', 'k', input);
      runCommand('ZADD', 'k', input, 'm');
      runCommand('ZCOUNT', 'k', input, input);
      runCommand('XADD', 'k', input, 'f', 'v');
      runCommand('SET', 'k', 'v', 'PX', input);
    },
  },
  'redis options': {
    starts: listOf('SORT k ·SET k v ·ZADD k ·ZRANGE k 0 1 ·SCAN 0 ·XADD k ·XREAD ·BITFIELD k ·LPOS k a ·ZUNION 1 k ·LCS k k '),
    tokens: listOf('GET # ·BY k ·NX ·GET ·LIMIT 0 1 ·COUNT 1 ·MATCH * ·MAXLEN 1 ·GET u1 0 ·RANK 1 ·WEIGHTS 1 ·WITHSCORES ·IDX ·1 ·k '),
    run(input) {
      const [name = '', ...args] = input.trim().split(' ');
      const arity = STORE_COMMANDS.get(name)?.arity ?? 0;
      if (arity < 0 && args.length >= -arity) runCommand(name, ...args);
    },
  },
  'option name': { tokens: listOf('a·group·-·É'), run: (input) => void nearest(input, ['group', 'database', 'discard-unsaved']) },
  'lua source': {
    starts: listOf('return ·local t = {} ·#!lua '),
    tokens: listOf(
      `{·}·(·)·[·]·[[·]]·[=[·--·"·'·\\·\n· ·,·..·-·not ·1·0x·1e·t·.a·={t,t} ·map=·set=·double=·return ·function() ·do ·end ·if t then `,
    ),
    run: (input) => runCommand('EVAL', input, '0'),
  },
  'lua pattern': script(`return {string.gsub('aaab(a)', ARGV[1], ARGV[1])}`, 'a·.·*·+·-·?·(·)·[·]·^·$·%·%b()·%f·%1·%0·%a'),
  'lua cjson': script('return cjson.encode(cjson.decode(ARGV[1]))', '[·]·{·}·"·"a":·,·1·1e999·null·\\·\\u00e9·\\ud800· ·[],'),
  'lua cmsgpack': script(
    'return cmsgpack.pack(cmsgpack.unpack(ARGV[1]))',
    '\x90·\x91·\x80·\x81·\x01·\xc0·\xa1a·\xdc·\xdd·\xdf·\xdb·\xcb·\xff·\0',
  ),
  'lua struct': script(
    'return {pcall(struct.pack, ARGV[1], 1, 2), pcall(struct.size, ARGV[1]), struct.unpack(ARGV[1], ARGV[1])}',
    '<·>·!·b·i·d·x·s·c·c0·8·9· ',
  ),
  cron: {
    starts: listOf('* * * * ·0 0 30 ·0 0 0 * * '),
    tokens: listOf('*· ·,·-·/·#·?·L·W·0·2·31·1,·mon·feb·@daily·.·:'),
    run: (input) => allowing(/^BAD_SCHEDULE$/, () => new CronSchedule(input, 'UTC')),
  },
  'env file': {
    tokens: listOf('SYNOD_·SYNOD_DATA·=·}·$·$(·%·${a·a· ·\n·\r·#·"·export ·\ufeff'),
    run: (input) =>
      void envFileMistakes({ SYNOD_PEERS: input, SYNOD_SECRET: input, [input]: '' }, ['SYNOD_PEERS', 'SYNOD_SECRET', 'SYNOD_DATA']),
  },
  'quorum rule': { starts: ['fastCounts('], tokens: listOf('(·)·{·}·[·]·"a":·1·,·a'), run: (input) => void parseQuorumRule(input) },
};
