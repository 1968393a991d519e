import { msgpack } from '../codec.js';
import { decodeData, type EncodedData, encodeData } from './compatible-data-encoding.js';

const PAGE_BYTES = 65_536;

const codec = msgpack<readonly (readonly [key: string, ...value: EncodedData])[]>();

/** Splits encoded entries into snapshot pages, in the format that every release reads. Yields at least one page. */
export function* pagesOf(entries: Iterable<readonly [key: string, value: EncodedData]>): Generator<Uint8Array, void, undefined> {
  let page: (readonly [key: string, ...value: EncodedData])[] = [];
  let bytes = 0;
  for (const [key, value] of entries) {
    page.push([key, ...value]);
    bytes += key.length;
    for (const { length } of value) bytes += length;
    if (bytes < PAGE_BYTES) continue;
    yield codec.encode(page);
    page = [];
    bytes = 0;
  }
  yield codec.encode(page);
}

/** Encodes entries as snapshot pages. Each value is encoded separately, so an object stored under two keys is decoded as two objects. */
export const writePages = (entries: Iterable<readonly [string, unknown]>): Uint8Array[] => [
  ...pagesOf(Array.from(entries, ([key, value]) => [key, encodeData(value)] as const)),
];

export const readPage = (chunk: Uint8Array): (readonly [string, unknown])[] =>
  codec.decode(chunk).map(([key, ...value]) => [key, decodeData(value)]);
