import { ByteWriter, sizeOfAscii } from './bytes.js';

/** Min size in bytes of a blob that is referenced instead of copied. */
export const MIN_ZERO_COPY_BYTES = 64 * 1024;
/** Default size in bytes of the buffers between large blobs; the data there is usually shorter. */
const DEFAULT_BUFFER_BYTES = 1024;

/** A `ByteWriter` that produces the same bytes as a list of chunks, so that large blobs are not copied. */
export class ChunkWriter extends ByteWriter {
  readonly #pieces: Uint8Array[] = [];
  #part = new ByteWriter(DEFAULT_BUFFER_BYTES);
  /** Total bytes in the completed chunks. */
  #length = 0;

  constructor() {
    super(0);
  }

  override get length(): number {
    return this.#length + this.#part.length;
  }

  /** All chunks written, in order. Nothing may be written after this is read. */
  get pieces(): readonly Uint8Array[] {
    this.#cut();
    return this.#pieces;
  }

  override u8(value: number): void {
    this.#with(1).u8(value);
  }

  override u32(value: number): void {
    this.#with(4).u32(value);
  }

  override f64(value: number): void {
    this.#with(8).f64(value);
  }

  override ascii(text: string): void {
    this.#with(sizeOfAscii(text)).ascii(text);
  }

  override blob(bytes: Uint8Array): void {
    if (bytes.length < MIN_ZERO_COPY_BYTES) return this.#with(4 + bytes.length).blob(bytes);
    this.u32(bytes.length);
    this.#cut();
    this.#add(bytes);
  }

  /** Returns a writer with at least `bytes` bytes of free space. */
  #with(bytes: number): ByteWriter {
    if (this.#part.length + bytes > this.#part.bytes.length) {
      this.#cut();
      this.#part = new ByteWriter(Math.max(DEFAULT_BUFFER_BYTES, bytes));
    }
    return this.#part;
  }

  #cut(): void {
    const { bytes, length } = this.#part;
    if (length === 0) return;
    this.#add(bytes.subarray(0, length));
    this.#part = new ByteWriter(0);
  }

  #add(piece: Uint8Array): void {
    this.#pieces.push(piece);
    this.#length += piece.length;
  }
}
