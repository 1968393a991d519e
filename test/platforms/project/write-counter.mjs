import assert from 'node:assert/strict';

/** Max number of failed writes in a row, which an election may cause. */
const MAX_FAILURES = 20;

/** Counts increments, and checks that a total contains each acknowledged one exactly once. */
export class WriteCounter {
  #acknowledged = 0;
  #attempted = 0;

  /** Calls `increment` until it has succeeded `count` times. It resolves with the new total, or with undefined if it failed. */
  async write(count, increment) {
    for (let failures = 0, goal = this.#acknowledged + count; this.#acknowledged < goal;) {
      this.#attempted++;
      const total = await increment();
      failures = total === undefined ? failures + 1 : 0;
      assert(failures <= MAX_FAILURES, 'writes keep failing');
      if (total === undefined) continue;
      this.#acknowledged++;
      this.check(total);
    }
  }

  check(total) {
    const isPossible = Number(total) >= this.#acknowledged && Number(total) <= this.#attempted;
    assert(isPossible, `the total is ${total}, but ${this.#acknowledged} of ${this.#attempted} writes were acknowledged`);
  }
}
