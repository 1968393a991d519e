export class SegmentedFrame {
  readonly length: number;

  constructor(readonly pieces: readonly Uint8Array[]) {
    this.length = pieces.reduce((sum, { length }) => sum + length, 0);
  }

  /** Returns views of the frame's bytes in `[start, end)`. */
  viewsBetween(start: number, end: number): readonly Uint8Array[] {
    const found: Uint8Array[] = [];
    let at = 0;
    for (const piece of this.pieces) {
      if (at < end && at + piece.length > start) found.push(piece.subarray(Math.max(0, start - at), end - at));
      at += piece.length;
    }
    return found;
  }
}
