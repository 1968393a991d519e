import { ByteWriter, sizeOfAscii } from './byte-reader-writer.js';

/** Min size in bytes of a blob that is referenced instead of copied. */
export const MIN_ZERO_COPY_BYTES = 64 * 1024;
/** Default size in bytes of the buffers that hold the data written between two large blobs. That data is usually shorter. */
const DEFAULT_BUFFER_BYTES = 1024;

/** A `ByteWriter` that produces the same bytes as a list of chunks, so that large blobs are not copied. */
export class ChunkWriter extends ByteWriter {
  readonly #chunks: Uint8Array[] = [];
  #current = new ByteWriter(DEFAULT_BUFFER_BYTES);
  /** Total size in bytes of the chunks in `#chunks`, which excludes the buffer that is still being filled. */
  #length = 0;

  constructor() {
    super(0);
  }

  override get length(): number {
    return this.#length + this.#current.length;
  }

  /** All chunks written, in order. Nothing may be written after this is read. */
  get chunks(): readonly Uint8Array[] {
    this.#finishChunk();
    return this.#chunks;
  }

  override u8(value: number): void {
    this.#reserve(1).u8(value);
  }

  override u32(value: number): void {
    this.#reserve(4).u32(value);
  }

  override f64(value: number): void {
    this.#reserve(8).f64(value);
  }

  override ascii(text: string): void {
    this.#reserve(sizeOfAscii(text)).ascii(text);
  }

  override blob(bytes: Uint8Array): void {
    if (bytes.length < MIN_ZERO_COPY_BYTES) return this.#reserve(4 + bytes.length).blob(bytes);
    this.u32(bytes.length);
    this.#finishChunk();
    this.#add(bytes);
  }

  /** @internal */
  override raw(bytes: Uint8Array): void {
    this.#reserve(bytes.length).raw(bytes);
  }

  /** Returns the writer of the current chunk, after starting a new chunk if the current one has fewer than `bytes` bytes free. */
  #reserve(bytes: number): ByteWriter {
    if (this.#current.length + bytes > this.#current.bytes.length) {
      this.#finishChunk();
      this.#current = new ByteWriter(Math.max(DEFAULT_BUFFER_BYTES, bytes));
    }
    return this.#current;
  }

  #finishChunk(): void {
    const { bytes, length } = this.#current;
    if (length === 0) return;
    this.#add(bytes.subarray(0, length));
    this.#current = new ByteWriter(0);
  }

  #add(chunk: Uint8Array): void {
    this.#chunks.push(chunk);
    this.#length += chunk.length;
  }
}
