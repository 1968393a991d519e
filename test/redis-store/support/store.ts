import { STORE_COMMANDS } from '../../../packages/redis-store/src/store/commands.js';
import { KeyValueMachine } from '../../../packages/redis-store/src/store/key-value-machine.js';
import { LocalListeners } from '../../../packages/redis-store/src/store/local-listeners.js';
import { Failure, type Reply, Status } from '../../../packages/redis-store/src/store/reply.js';
import type { Call, Request } from '../../../packages/redis-store/src/store/request-types.js';

export const call = (name: string, ...args: readonly (string | number)[]): Call => {
  const command = STORE_COMMANDS.get(name.toUpperCase());
  if (command === undefined) throw new Error(`no command ${name}`);
  return { command, args: args.map(String) };
};

/** Converts a reply to plain values: errors become `(error) …`, and statuses strings. */
export const plain = (reply: Reply): unknown => {
  if (reply instanceof Failure) return `(error) ${reply.error}`;
  if (reply instanceof Status) return reply.status;
  return Array.isArray(reply) ? reply.map(plain) : reply;
};

/** One replica without a log. Every command goes through the codecs, as it would on a node. */
export class Replica {
  readonly audience = new LocalListeners();
  readonly machine = new KeyValueMachine(this.audience);
  time = 1_000_000;

  /** `index` is the next slot of the log. */
  constructor(public index = 0) {}

  run(name: string, ...args: readonly (string | number)[]): unknown {
    return plain(this.runAll(call(name, ...args))[0]!);
  }

  runAll(...calls: readonly Request[]): readonly Reply[] {
    const { command, result } = this.machine.codecs;
    const bytes = Uint8Array.from(command.encode(calls));
    return result.decode(result.encode(this.machine.apply(command.decode(bytes), { index: this.index++, time: this.time })));
  }

  ask(name: string, ...args: readonly (string | number)[]): unknown {
    const { query, answer } = this.machine.codecs;
    const asked = query.decode(query.encode([call(name, ...args)]));
    return plain(answer.decode(answer.encode(this.machine.query(asked)))[0]!);
  }

  /** Advances log time, as the core does when a deadline is due. */
  tick(time: number): void {
    this.time = time;
    this.machine.advance(time);
  }

  get digest(): unknown {
    return this.ask('DEBUG', 'DIGEST');
  }

  /** Removes all expired keys. One tick removes only a limited number. */
  settle(): void {
    while ((this.machine.deadline() ?? Number.POSITIVE_INFINITY) <= this.time) this.machine.advance(this.time);
  }
}

/** Every key, by SCAN. */
export const scanAll = (replica: Replica, count = 10, meanwhile: () => void = () => {}): string[] => {
  const found: string[] = [];
  for (let cursor = '0'; ;) {
    const [next, keys] = replica.ask('SCAN', cursor, 'COUNT', count) as [string, string[]];
    found.push(...keys);
    cursor = next;
    if (cursor === '0') return found;
    meanwhile();
  }
};
