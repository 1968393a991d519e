import { SeededRandom } from '@synod/core/simulation';

type Fields = Record<string, unknown>;
type AnyMap = Map<unknown, unknown>;

const NUMBERS = [0, -0, 1, 223, 224, 300, 2 ** 32 - 1, 2 ** 32, -5, 0.5, Number.NaN, Number.NEGATIVE_INFINITY, 0n, -(10n ** 30n)];
const PRIMITIVES = [...NUMBERS, '', 'a', 'ü€', '\ufeffa', '\ud800', 'x'.repeat(200), `${'x'.repeat(126)}é`, true, false, null, undefined];
const NAMES = ['a', 'b', 'c', '0', '7', '4294967295', '\udc00', 'length', '__proto__', 'constructor'];

const isObject = (part: unknown): part is object => typeof part === 'object' && part !== null;
const isBinary = (part: object): part is ArrayBuffer | ArrayBufferView => part instanceof ArrayBuffer || ArrayBuffer.isView(part);
const bytesOf = (part: ArrayBuffer | ArrayBufferView): Uint8Array =>
  part instanceof ArrayBuffer ? new Uint8Array(part) : new Uint8Array(part.buffer, part.byteOffset, part.byteLength);
const rankOf = (part: unknown): number => (typeof part === 'number' ? Math.sign(part) || 0 : (typeof part).length);

/** Describes data completely, including order, holes and shared objects. It uses no code of the product. */
export const describeData = (data: unknown, numbers = new Map<object, number>()): string => {
  if (!isObject(data)) return typeof data === 'string' ? JSON.stringify(data) : `${typeof data} ${Object.is(data, -0) ? '-0' : data}`;
  if (numbers.has(data)) return `#${numbers.get(data)}`;
  numbers.set(data, numbers.size);
  if (data instanceof Date) return `Date ${data.getTime()}`;
  if (data instanceof Temporal.Instant) return `Instant ${data}`;
  if (isBinary(data)) return `${data.constructor.name} ${bytesOf(data).toHex()}`;
  const isCollection = data instanceof Map || data instanceof Set;
  const entries = isCollection ? [...data.entries()] : Object.entries(data);
  const kind = Array.isArray(data) ? `Array ${data.length}` : isCollection ? data.constructor.name : Object.getPrototypeOf(data) === null;
  return `${kind} {${entries.map((entry) => entry.map((part) => describeData(part, numbers)).join(': '))}}`;
};

export const randomInitial = () => ({ a: [{}, {}, []], b: new Map([[{}, {}]]), c: new Set([{}, [], {}]), d: {} });

/** Changes random parts of a value with the built-in methods. It does the same to a replicated value and to plain data. */
class RandomCommand {
  readonly #random: SeededRandom;
  /** The objects that the command has come across, which need not be in the value. */
  readonly #held: object[] = [];

  constructor(
    seed: number,
    private readonly root: object,
  ) {
    this.#random = new SeededRandom(seed);
  }

  /** Returns a description of the last object that it has changed. */
  run(): string {
    let part = this.root;
    for (let steps = 1 + this.#below(8); steps > 0; steps--) this.#change((part = this.#somewhere()));
    return describeData(part);
  }

  #below(limit: number): number {
    return this.#random.below(limit);
  }

  #pick<Item>(items: readonly Item[]): Item {
    return items[this.#below(Math.max(1, items.length))] as Item;
  }

  #any(...actions: (() => unknown)[]): unknown {
    return this.#pick(actions)();
  }

  #hold(...parts: unknown[]): void {
    this.#held.push(...parts.filter(isObject));
  }

  #somewhere(): object {
    let part = this.#held.length > 0 && this.#below(3) === 0 ? this.#pick(this.#held) : this.root;
    for (let steps = this.#below(6); steps > 0 && !(part instanceof Date || isBinary(part)); steps--) {
      const child = this.#childOf(part);
      if (isObject(child)) part = child;
    }
    this.#hold(part);
    return part;
  }

  #childOf(part: object): unknown {
    if (part instanceof Map || part instanceof Set)
      return this.#any(
        () => this.#pick([...part.keys()]),
        () => part.values().drop(this.#below(3)).next().value,
        () => part.entries().drop(this.#below(9)).next().value?.[this.#below(2)],
        () => (part instanceof Map ? part.get(this.#pick([...NAMES, ...this.#held])) : this.#pick([...part.union(new Set())])),
      );
    if (!Array.isArray(part)) return (part as Fields)[this.#pick(Object.keys(part))];
    const at = this.#below(part.length + 1);
    return this.#any(
      () => part[at],
      () => part.at(-1),
      () => part.slice(at)[0],
      () => part.slice(-2)[1],
      () => part.find(isObject),
      () => part.findLast(isObject),
      () => part.filter(isObject)[0],
      () => part.map((item) => item)[at],
      () => [...part][at],
      () => part.concat()[at],
      () => part.toReversed()[at],
      () => part.reduce((found, item) => found ?? item, undefined),
      () => part.reduceRight((found, item) => found ?? item, undefined),
    );
  }

  #data(depth = 0): unknown {
    const choice = this.#below(5);
    return choice < 2 || depth > 2 ? this.#pick(PRIMITIVES) : choice === 2 ? this.#somewhere() : this.#fresh(depth);
  }

  #fresh(depth: number): unknown {
    const items = Array.from({ length: this.#below(6) }, () => this.#data(depth + 1));
    const fields = () => items.map((item) => [this.#pick(NAMES), item] as const);
    const part = this.#any(
      () => items,
      () => new Array(1).concat(items, new Array(this.#below(2))),
      () => Object.fromEntries(fields()),
      () => Object.assign(Object.create(null), Object.fromEntries(fields())),
      () => new Map(fields()),
      () => new Map(items.map((item) => [item, this.#data(2)])),
      () => new Set(items),
      () => new Date(this.#pick([0, 5, Number.NaN])),
      () => new (this.#pick<new (length: number) => object>([Uint8Array, Float64Array, BigInt64Array, ArrayBuffer]))(this.#below(50)),
      () =>
        this.#pick([
          Buffer.alloc(3),
          new DataView(new ArrayBuffer(41)),
          Float16Array.of(0.5),
          new Temporal.Instant(BigInt(this.#below(3))),
        ]),
    );
    this.#hold(part);
    return part;
  }

  #change(part: object): void {
    if (part instanceof Temporal.Instant) return;
    if (part instanceof Date) part.setTime(this.#pick([this.#below(1e9), Number.NaN]));
    else if (isBinary(part)) for (let count = 3; count > 0; count--) bytesOf(part)[this.#below(part.byteLength + 1)] = this.#below(256);
    else if (part instanceof Map || part instanceof Set) this.#changeCollection(part);
    else if (Array.isArray(part)) this.#changeArray(part);
    else this.#changeRecord(part as Fields);
  }

  #changeCollection(part: AnyMap | Set<unknown>): void {
    const key = this.#any(
      () => this.#pick([...part.keys()]),
      () => part.keys().next().value,
      () => this.#pick(NAMES),
      () => this.#data(),
    );
    const put = (value: unknown) => (part instanceof Map ? part.set(key, value) : part.add(key));
    this.#any(
      () => put(this.#data()),
      () => [put(this.#data()), put(this.#data())],
      () => (part instanceof Map ? this.#hold(part.getOrInsert(key, this.#data())) : part.add(this.#data())),
      () => (part instanceof Map ? this.#hold(part.getOrInsertComputed(key, () => ({}))) : part.add({}).add('last')),
      () => part.delete(key),
      () => [part.delete(key), put(this.#data())],
      () => this.#below(4) === 0 && part.clear(),
      () => {
        for (const entry of part.entries()) if (this.#below(3) === 0 && part.delete(entry[0])) this.#hold(...entry);
      },
    );
  }

  #changeArray(part: unknown[]): void {
    const at = (): number => this.#below(part.length + 2);
    const twice = this.#data();
    this.#any(
      () => part.push(this.#data(), twice, twice),
      () => part.push(twice),
      () => this.#hold(part.pop()),
      () => this.#hold(part.shift()),
      () => part.unshift(twice, this.#data()),
      () => this.#hold(...part.splice(at(), this.#below(4), twice)),
      () => this.#hold(...part.splice(at(), this.#below(3), twice, this.#data(), twice)),
      () => this.#hold(...part.splice(at())),
      () => this.#hold(Array.prototype.shift.call(part), Array.prototype.unshift.call(part, twice)),
      () => Reflect.set(part, at(), twice),
      () => delete part[at()],
      () => Reflect.set(part, 'length', at()),
      () => part.reverse(),
      () => part.sort((a, b) => rankOf(a) - rankOf(b)),
      () => part.fill(twice, at()),
      () => part.copyWithin(at(), at()),
    );
  }

  #changeRecord(part: Fields): void {
    const name = this.#pick(NAMES);
    const define = () => Object.defineProperty(part, name, { value: this.#data(), writable: true, enumerable: true, configurable: true });
    this.#any(
      define,
      () => [define(), define()],
      () => Object.assign(part, { [this.#pick(NAMES.slice(0, 6))]: this.#data() }),
      () => delete part[name],
      () => [delete part[name], define()],
      () => {
        for (const n of [1, 2, this.#below(9)]) part.n = n;
      },
    );
  }
}

export const runRandomCommand = (seed: number, root: object): string => new RandomCommand(seed, root).run();
