import { Table, type Value } from './table.js';

/** Max nesting depth of arrays and maps in MessagePack input. Deeper input is an error. */
const MAX_DEPTH = 1_000;

const OMITTED = new Table();

/**
 * Decodes MessagePack from a latin1 string. On malformed input it calls `fail`, which must throw. After the first `maxTables` tables it
 * returns empty ones, for a caller that cannot hold that many anyway.
 */
export class MsgpackDecoder {
  at = 0;
  #depth = 0;
  #tables = 0;

  constructor(
    private readonly text: string,
    private readonly fail: (message: string) => never,
    private readonly onValue: () => void,
    private readonly maxTables = Number.POSITIVE_INFINITY,
  ) {}

  get isAtEnd(): boolean {
    return this.at >= this.text.length;
  }

  next(): Value {
    this.onValue();
    const tag = this.#readUint(1);
    if (tag < 0x80) return tag;
    if (tag < 0x90) return this.#map(tag & 15);
    if (tag < 0xa0) return this.#list(tag & 15);
    if (tag < 0xc0) return this.#take(tag & 31);
    if (tag >= 0xe0) return tag - 256;
    switch (tag) {
      case 0xc0:
        return undefined;
      case 0xc2:
      case 0xc3:
        return tag === 0xc3;
      case 0xc4:
      case 0xd9:
        return this.#take(this.#readUint(1));
      case 0xc5:
      case 0xda:
        return this.#take(this.#readUint(2));
      case 0xc6:
      case 0xdb:
        return this.#take(this.#readUint(4));
      case 0xca:
        return Buffer.from(this.#take(4), 'latin1').readFloatBE();
      case 0xcb:
        return Buffer.from(this.#take(8), 'latin1').readDoubleBE();
      case 0xcc:
        return this.#readUint(1);
      case 0xcd:
        return this.#readUint(2);
      case 0xce:
        return this.#readUint(4);
      case 0xcf:
        return Number(Buffer.from(this.#take(8), 'latin1').readBigUInt64BE());
      case 0xd0:
        return (this.#readUint(1) << 24) >> 24;
      case 0xd1:
        return (this.#readUint(2) << 16) >> 16;
      case 0xd2:
        return this.#readUint(4) | 0;
      case 0xd3:
        return Number(Buffer.from(this.#take(8), 'latin1').readBigInt64BE());
      case 0xdc:
        return this.#list(this.#readUint(2));
      case 0xdd:
        return this.#list(this.#readUint(4));
      case 0xde:
        return this.#map(this.#readUint(2));
      case 0xdf:
        return this.#map(this.#readUint(4));
      default:
        return this.fail('Bad data format in input.');
    }
  }

  /** Reads an unsigned big-endian integer of `count` bytes. */
  #readUint(count: number): number {
    const end = this.at + count;
    if (end > this.text.length) this.#failTruncated();
    let value = 0;
    for (; this.at < end; this.at++) value = value * 256 + this.text.charCodeAt(this.at);
    return value;
  }

  #take(length: number): string {
    const from = this.at;
    this.at += length;
    if (this.at > this.text.length) this.#failTruncated();
    return this.text.slice(from, this.at);
  }

  #list(length: number): Table {
    this.#enterContainer(length);
    const isKept = ++this.#tables <= this.maxTables;
    const items: Value[] = [];
    for (let i = 0; i < length; i++) items.push(this.next());
    this.#depth--;
    return isKept ? Table.of(items) : OMITTED;
  }

  #map(length: number): Table {
    this.#enterContainer(length);
    const isKept = ++this.#tables <= this.maxTables;
    const map = new Table([], length);
    for (let i = 0; i < length; i++) {
      const key = this.next();
      // Lua does not allow nil or NaN as a key.
      if (key === undefined || Number.isNaN(key)) this.fail('Bad data format in input.');
      map.set(key, this.next());
    }
    this.#depth--;
    return isKept ? map : OMITTED;
  }

  /** Enters an array or map. Its declared length is untrusted, so it is checked against the input: each element takes at least one byte. */
  #enterContainer(length: number): void {
    if (length > this.text.length - this.at) this.#failTruncated();
    if (++this.#depth > MAX_DEPTH) this.fail('too many nested data structures');
  }

  #failTruncated(): never {
    return this.fail('Missing bytes in input.');
  }
}
