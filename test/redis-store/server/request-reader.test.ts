import { describe, expect, test } from 'vitest';
import { LIMITS } from '../../../packages/redis-store/src/server/limits.js';
import { MIN_CHUNKED_BYTES, ProtocolError, RequestReader, type Words } from '../../../packages/redis-store/src/server/request-reader.js';
import { STORE_COMMANDS } from '../../../packages/redis-store/src/store/commands.js';
import { requestsCodec } from '../../../packages/redis-store/src/store/requests-codec.js';
import { bulk } from '../support/raw-client.js';

/** Returns the commands parsed from these chunks, followed by the error if there is one. */
const read = (...pieces: readonly string[]): readonly unknown[] => {
  const commands: unknown[] = [];
  const reader = new RequestReader((words) => commands.push([...words]));
  try {
    for (const piece of pieces) reader.push(Buffer.from(piece, 'latin1'));
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
    commands.push(error.message);
  }
  return commands;
};

/** Returns every split of the text into two chunks, and its split into single bytes. */
const cuts = (text: string): readonly (readonly string[])[] => [
  ...Array.from(text, (_, at) => [text.slice(0, at), text.slice(at)]),
  Array.from(text),
];

describe('commands', () => {
  test('are parsed identically wherever the input is split', () => {
    const words = [
      ['SET', 'a key of some length', ''],
      ['GET', 'a\r\n$1\r\n*'],
      ['ECHO', '\0\x7f\x80\xff'],
      Array.from({ length: 20 }, String),
    ];
    const text = `${words.map((each) => bulk(...each)).join('')}*0\r\n\r\n*-1\r\nset k "typed by hand"\r\n  ping \n${bulk('PING')}`;
    const expected = [...words, ['set', 'k', 'typed by hand'], ['ping'], ['PING']];
    expect(read(text)).toEqual(expected);
    for (const pieces of cuts(text)) expect(read(...pieces)).toEqual(expected);
  });

  test('with many or large arguments are parsed from many chunks', () => {
    const many = Array.from({ length: LIMITS.words }, (_, i) => `word ${i}`);
    const large = ['SET', 'k', 'x'.repeat(LIMITS.commandBytes - 4)];
    const text = bulk(...many) + bulk(...large);
    const pieces = Array.from({ length: Math.ceil(text.length / 60_000) }, (_, i) => text.slice(i * 60_000, (i + 1) * 60_000));
    expect(read(...pieces)).toEqual([many, large]);
  });
});

describe('a long argument', () => {
  const long = (pattern: string): string => ''.padEnd(MIN_CHUNKED_BYTES, pattern);
  const words = ['MSET', 'k', long('\xff\r\n$1'), 'l', long('*\0\x80')];
  const text = bulk(...words);

  test('is parsed identically wherever the input is split near its ends', () => {
    const input = text + bulk('PING');
    for (const around of [30, 40 + MIN_CHUNKED_BYTES, text.length])
      for (let at = around - 15; at < around + 15; at++)
        expect(read(input.slice(0, at), input.slice(at, at + 1), input.slice(at + 1))).toEqual([words, ['PING']]);
  });

  test('counts as buffered until its command is complete', () => {
    const reader = new RequestReader(() => {});
    reader.push(Buffer.from(`*1\r\n$${MIN_CHUNKED_BYTES}\r\n`));
    expect(reader.bufferedBytes).toBeGreaterThan(0);
    reader.push(Buffer.from(long('x')));
    expect(reader.bufferedBytes).toBeGreaterThanOrEqual(MIN_CHUNKED_BYTES);
    reader.push(Buffer.from('\r\n'));
    expect(reader.bufferedBytes).toBe(0);
  });

  test('is encoded from its chunks to the same bytes', () => {
    const commands: Words[] = [];
    const reader = new RequestReader((command) => commands.push(command));
    for (let at = 0; at < text.length; at += 50_000) reader.push(Buffer.from(text.slice(at, at + 50_000), 'latin1'));
    const chunked = commands[0]!.chunked!;
    const call = { command: STORE_COMMANDS.get('MSET')!, args: commands[0]!.slice(1) };
    expect(chunked.chunks).toHaveLength(4);
    expect(Buffer.compare(requestsCodec.encode([{ ...call, chunked }]), requestsCodec.encode([call]))).toBe(0);
  });
});

describe('a malformed request', () => {
  const count = `invalid multibulk length (at most ${LIMITS.words} words)`;
  const length = `invalid bulk length (a command has at most ${LIMITS.commandBytes} bytes)`;

  test.each([
    ['*1\r\n+PING\r\n', "expected '$', got '+'"],
    ['*1\r\n*1\r\n', "expected '$', got '*'"],
    [`*${LIMITS.words + 1}\r\n`, count],
    ['*1x\r\n', count],
    ['*1-\r\n', count],
    // Without the CR, the number would continue on the next line.
    ['*9\n$4\nPING\r\n', count],
    ['*1\r$4\r\n', count],
    [`*${'0'.repeat(100)}`, count],
    ['*1\r\n$-1\r\n', length],
    ['*1\r\n$4\nPING\r\n', length],
    [`*1\r\n$${'9'.repeat(100)}`, length],
    [`*2\r\n$3\r\nGET\r\n$${LIMITS.commandBytes - 2}\r\n`, length],
    ['GET "k\r\n', 'unbalanced quotes in request'],
    ['x'.repeat(LIMITS.inlineBytes + 1), 'too big inline request (at most 65536 bytes)'],
  ])('is refused after the preceding commands, wherever the input is split: %j', (nonsense, message) => {
    const text = bulk('GET', 'k') + nonsense;
    expect(read(text)).toEqual([['GET', 'k'], message]);
    for (const pieces of text.length < 200 ? cuts(text) : []) expect(read(...pieces)).toEqual([['GET', 'k'], message]);
  });
});
