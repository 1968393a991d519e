/** Whether a line was written; `highest`: the highest token seen so far. */
export interface Written {
  readonly accepted: boolean;
  readonly highest: number;
}

/**
 * The resource that the lock protects: a list of lines with one writer at a time. Fencing: a write whose token is below the highest
 * one seen comes from an earlier lock holder, and is refused, even if that writer believes it holds the lock. A real resource stores the
 * highest token with its data, in the same transaction.
 */
export class FencedLedger {
  readonly lines: string[] = [];
  #highest = 0;

  write(token: number, line: string): Written {
    const accepted = token >= this.#highest;
    if (accepted) {
      this.#highest = token;
      this.lines.push(line);
    }
    return { accepted, highest: this.#highest };
  }
}
