/**
 * A long latin1 string, together with the chunks in which it arrived. V8 concatenates strings lazily, and copies them into newly mapped
 * pages when the result is first read. Encoding the chunks instead of `text` avoids that copy.
 */
export class ChunkedText {
  text = '';
  readonly chunks: string[] = [];

  add(chunk: string): void {
    this.text += chunk;
    this.chunks.push(chunk);
  }
}
