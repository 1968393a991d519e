/** The size in bytes above which the result of the running command or read cannot be sent, so that a value stops copying it. */
export const resultLimit = { bytes: Number.POSITIVE_INFINITY };

/** Stands in for the result of a command that exceeds `resultLimit`. */
export const OVERSIZED = Symbol.for('@synod/core/oversized result');

export const withResultLimit = <Result>(bytes: number, run: () => Result): Result => {
  const outer = resultLimit.bytes;
  resultLimit.bytes = bytes;
  try {
    return run();
  } finally {
    resultLimit.bytes = outer;
  }
};

/** Builds the message for a read whose answer is too large. `size` describes its bytes. */
export const answerTooLargeMessage = (size: string, resultBytes: number): string =>
  `the answer is larger than resultBytes: it has ${size} bytes, and the limit is ${resultBytes}. Return less, such as one page at a time, or raise the protocol's option resultBytes on all nodes`;
