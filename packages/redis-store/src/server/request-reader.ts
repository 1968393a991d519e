import { ChunkedText } from '../store/chunked-text.js';
import { splitInlineCommand } from './inline-command-parser.js';
import { LIMITS } from './limits.js';

/** The input is not a valid RESP request. The connection cannot recover. */
export class ProtocolError extends Error {}

const [STAR, DOLLAR, MINUS, ZERO, CR, LF] = [0x2a, 0x24, 0x2d, 0x30, 0x0d, 0x0a] as const;

/** Max digits of a count or length. A longer number is refused regardless of its value. */
const MAX_DIGITS = 15;

/** What the parsing methods return instead of the next input offset when they need more bytes from the client. */
const INCOMPLETE = -1;

/** Length in bytes from which an argument is collected in chunks, because V8 would allocate separate memory pages for such a string. */
export const MIN_CHUNKED_BYTES = 128 << 10;

/** A command's name and arguments. `chunked` is the last argument that was collected in chunks, if any. */
export type Words = readonly string[] & { readonly chunked?: ChunkedText };

export type CommandBounds = Readonly<Record<'words' | 'commandBytes' | 'inlineBytes', number>>;

const wrongCount = ({ words }: CommandBounds): string => `invalid multibulk length (at most ${words} words)`;
const wrongLength = ({ commandBytes }: CommandBounds): string => `invalid bulk length (a command has at most ${commandBytes} bytes)`;

/**
 * Incremental RESP parser. Splits a connection's bytes into commands, given as RESP arrays of strings (`*2 $3 GET $1 k`) or inline
 * (`PING`). The input is untrusted, so no memory is reserved for a declared length before the bytes arrive. Each chunk is decoded to a
 * latin1 string at once, because a call into C++ per argument would cost more than the parsing.
 */
export class RequestReader {
  /** Input that was received but not parsed yet, because it ends in the middle of an array header, an argument or an inline command. */
  #buffered = '';
  /** How many bytes must be buffered before the partly received argument is complete. Parsing is not retried until then. */
  #neededLength = 0;
  /** The words of the array being parsed. */
  #words: string[] & { chunked?: ChunkedText } = [];
  /** The partly received long argument, its declared length, and the size of that declaration. */
  #long: { readonly word: ChunkedText; readonly length: number; readonly headerBytes: number } | undefined;
  /** Number of words of the current request parsed so far; 0 between requests. */
  #read = 0;
  /** Number of words that the current request has declared; 0 between requests. */
  #count = 0;
  /** Total bytes of the current command's name and arguments parsed so far, which are checked against the size limit for a command. */
  #bytes = 0;
  /** The array count or string length that `#readNumber` parsed last. */
  #number = 0;

  /**
   * `onCommand` is called with the words of each complete command. The size limits in `bounds` may be changed at any time, and apply from
   * the next element of a command.
   */
  constructor(
    private readonly onCommand: (words: Words) => void,
    public bounds: CommandBounds = LIMITS,
  ) {}

  get bufferedBytes(): number {
    return this.#buffered.length + this.#bytes + (this.#long === undefined ? 0 : this.#long.headerBytes + this.#long.word.text.length);
  }

  /** Discards the buffered input. `push` must not be called afterwards. */
  clear(): void {
    this.#buffered = '';
    this.#long = undefined;
    this.#words = [];
  }

  /** Parses a chunk of input. Throws `ProtocolError` if it is invalid, after which `push` must not be called again. */
  push(chunk: Buffer): void {
    const text = this.#buffered + chunk.toString('latin1');
    this.#buffered = text;
    if (text.length < this.#neededLength) return;
    this.#neededLength = 0;
    let at = 0;
    while (at < text.length) {
      const next = this.#readElement(text, at);
      if (next === INCOMPLETE) break;
      at = next;
    }
    this.#buffered = text.slice(at);
  }

  /**
   * Parses the next array header, argument or inline command at offset `at`. Like the other `#read…` methods, returns the offset after it,
   * or `INCOMPLETE` if more input is needed.
   */
  #readElement(text: string, at: number): number {
    if (this.#long !== undefined) return this.#readLongWord(text, at, this.#long.word, this.#long.length);
    if (this.#count > 0) return this.#readWord(text, at);
    return text.charCodeAt(at) === STAR ? this.#readCount(text, at) : this.#readLine(text, at);
  }

  #readCount(text: string, at: number): number {
    const next = this.#readNumber(text, at + 1, wrongCount);
    if (next === INCOMPLETE) return INCOMPLETE;
    if (this.#number > this.bounds.words) throw new ProtocolError(wrongCount(this.bounds));
    // As in Redis, an empty array is not a command and gets no reply.
    this.#count = Math.max(0, this.#number);
    // Preallocate small arrays, because an empty array grows to a capacity of 17 on its first write.
    this.#words = this.#count < 17 ? new Array(this.#count) : [];
    return next;
  }

  #readWord(text: string, at: number): number {
    if (text.charCodeAt(at) !== DOLLAR) throw new ProtocolError(`expected '$', got '${text[at]}'`);
    const from = this.#readNumber(text, at + 1, wrongLength);
    if (from === INCOMPLETE) return INCOMPLETE;
    const length = this.#number;
    if (length < 0 || this.#bytes + length > this.bounds.commandBytes) throw new ProtocolError(wrongLength(this.bounds));
    const end = from + length;
    if (end + 2 > text.length) {
      if (length >= MIN_CHUNKED_BYTES) {
        this.#long = { word: new ChunkedText(), length, headerBytes: from - at };
        return from;
      }
      this.#neededLength = end + 2 - at;
      return INCOMPLETE;
    }
    this.#addWord(text.slice(from, end));
    return end + 2;
  }

  /** Reads the next chunk of a long argument or, after the last one, the line ending. */
  #readLongWord(text: string, at: number, word: ChunkedText, length: number): number {
    if (word.text.length < length) {
      const chunk = text.slice(at, at + length - word.text.length);
      word.add(chunk);
      return at + chunk.length;
    }
    if (at + 2 > text.length) return INCOMPLETE;
    this.#long = undefined;
    this.#words.chunked = word;
    this.#addWord(word.text);
    return at + 2;
  }

  #addWord(word: string): void {
    this.#words[this.#read++] = word;
    this.#bytes += word.length;
    if (this.#read === this.#count) this.#finish();
  }

  #finish(): void {
    const words = this.#words;
    this.#words = [];
    this.#read = this.#count = this.#bytes = 0;
    this.onCommand(words);
  }

  #readNumber(text: string, from: number, errorText: (bounds: CommandBounds) => string): number {
    const sign = text.charCodeAt(from) === MINUS ? -1 : 1;
    let number = 0;
    for (let at = sign < 0 ? from + 1 : from; at < text.length; at++) {
      const char = text.charCodeAt(at);
      if (char === CR) {
        if (at + 1 === text.length) return INCOMPLETE;
        if (text.charCodeAt(at + 1) !== LF) throw new ProtocolError(errorText(this.bounds));
        this.#number = sign * number;
        return at + 2;
      }
      if (char < ZERO || char > ZERO + 9 || at - from > MAX_DIGITS) throw new ProtocolError(errorText(this.bounds));
      number = 10 * number + char - ZERO;
    }
    return INCOMPLETE;
  }

  #readLine(text: string, at: number): number {
    const end = text.indexOf('\n', at);
    if ((end < 0 ? text.length : end) - at > this.bounds.inlineBytes)
      throw new ProtocolError(`too big inline request (at most ${this.bounds.inlineBytes} bytes)`);
    if (end < 0) return INCOMPLETE;
    const words = splitInlineCommand(text.slice(at, end));
    if (words === undefined) throw new ProtocolError('unbalanced quotes in request');
    if (words.length > 0) this.onCommand(words);
    return end + 1;
  }
}
