import { hasRulesOf } from '../behaviour-version.js';
import { doubleText } from '../doubles.js';
import { Failure, type Reply, TypedReply } from '../reply.js';
import { BOOLEAN, NIL, NUMBER, STRING, TABLE } from './c-api.js';
import { type Interpreter, LuaError } from './interpreter.js';
import { ReplyMeter } from './reply-meter.js';
import { field, statusOf, toInteger } from './value-conversion.js';

/** Max nesting depth of tables in a reply. */
const MAX_DEPTH = 100;

/** Converts the result of an interpreted script to a reply, by the rules of Redis 7. */
export class ReplyReader {
  readonly #meter = new ReplyMeter();
  /** The converted tables by address. A repeated table is charged each time, but kept once. */
  readonly #tables = new Map<number, Reply>();

  constructor(
    private readonly lua: Interpreter,
    private readonly state: number,
  ) {}

  /** Converts the value on top of the stack. Throws `ReplyLimitExceeded`. */
  read(): Reply {
    const reply = this.#value(0);
    this.#meter.finish();
    return reply;
  }

  #value(depth: number): Reply {
    const { lua, state } = this;
    const { api } = lua;
    lua.spendSteps(1);
    switch (api.lua_type(state, -1)) {
      case STRING:
        return this.#meter.text(lua.stringAt(state, -1));
      case NUMBER:
        return this.#meter.scalar(toInteger(api.lua_tonumber(state, -1)));
      case BOOLEAN:
        return this.#meter.scalar(api.lua_toboolean(state, -1) === 1 ? 1 : null);
      case TABLE: {
        if (depth === MAX_DEPTH || api.lua_checkstack(state, 4) === 0) throw new LuaError('reached lua stack limit');
        const address = lua.topAddress(state);
        const reply = this.#table(depth + 1);
        if (!this.#tables.has(address)) this.#tables.set(address, reply);
        return this.#tables.get(address) as Reply;
      }
      default:
        return this.#meter.scalar(null);
    }
  }

  #table(depth: number): Reply {
    const { lua, state } = this;
    const error = field(lua, state, 'err');
    if (error !== undefined) return new Failure(this.#meter.status(error));
    const status = field(lua, state, 'ok');
    if (status !== undefined) return statusOf(this.#meter.status(status));
    return (hasRulesOf(4) ? this.#typed(depth) : undefined) ?? this.#array(depth);
  }

  /** An array ends before its first nil. */
  #array(depth: number): Reply {
    const { lua, state } = this;
    const replies: Reply[] = [];
    this.#meter.container();
    for (;;) {
      lua.api.lua_rawgeti(state, -1, replies.length + 1);
      const isEnd = lua.api.lua_type(state, -1) <= NIL;
      if (!isEnd) replies.push(this.#value(depth));
      lua.api.lua_settop(state, -2);
      if (isEnd) return replies;
    }
  }

  /** Converts a table with one of the fields that select a RESP3 type, in the order in which Redis looks for them. */
  #typed(depth: number): TypedReply | undefined {
    const { lua, state } = this;
    const text = (type: ',' | '(' | '=', content: string): TypedReply => new TypedReply(type, this.#meter.text(content));
    const verbatim = (): TypedReply | undefined => {
      const [format, content] = [field(lua, state, 'format'), field(lua, state, 'string')];
      if (format === undefined || content === undefined) return undefined;
      return text('=', `${format.slice(0, 3).replace(/\0.*/s, '').padEnd(3)}:${content}`);
    };
    return (
      this.#withField('double', NUMBER, () => text(',', doubleText(lua.api.lua_tonumber(state, -1)))) ??
      this.#withField('big_number', STRING, () => text('(', lua.stringAt(state, -1).replace(/[\r\n]/g, ' '))) ??
      this.#withField('verbatim_string', TABLE, verbatim) ??
      this.#withField('map', TABLE, () => this.#entries('%', depth)) ??
      this.#withField('set', TABLE, () => this.#entries('~', depth))
    );
  }

  /** If the table on top of the stack has a field of this name and type, calls `read` with that field on top. */
  #withField(name: string, type: number, read: () => TypedReply | undefined): TypedReply | undefined {
    const { lua, state } = this;
    lua.pushText(state, name);
    lua.api.lua_rawget(state, -2);
    const reply = lua.api.lua_type(state, -1) === type ? read() : undefined;
    lua.api.lua_settop(state, -2);
    return reply;
  }

  /** Converts the table on top of the stack to a map of its entries, or to a set of its keys. */
  #entries(type: '%' | '~', depth: number): TypedReply {
    const { lua, state } = this;
    const { api } = lua;
    const replies: Reply[] = [];
    this.#meter.container();
    api.lua_pushnil(state);
    while (api.lua_next(state, -2) !== 0) {
      api.lua_pushvalue(state, -2);
      replies.push(this.#value(depth));
      api.lua_settop(state, -2);
      if (type === '%') replies.push(this.#value(depth));
      api.lua_settop(state, -2);
    }
    return new TypedReply(type, replies);
  }
}
