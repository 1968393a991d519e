export interface WindowLimits {
  readonly items: number;
  /** Max total size of the items. A larger item runs alone. */
  readonly bytes: number;
}

/**
 * Runs `work` for each item, and starts the next one as soon as it fits into the window. After a failure, it starts no more items, and
 * rejects with the first error once the others have finished.
 */
export const forEachInWindow = async <T>(
  items: Iterable<readonly [item: T, bytes: number]>,
  limits: WindowLimits,
  work: (item: T) => Promise<void>,
): Promise<void> => {
  const inFlight = { items: 0, bytes: 0 };
  const errors: unknown[] = [];
  let onFinished = (): void => {};
  const nextFinished = () => new Promise<void>((resolve) => (onFinished = resolve));
  const run = async (item: T, bytes: number): Promise<void> => {
    inFlight.items++;
    inFlight.bytes += bytes;
    try {
      await work(item);
    } catch (error) {
      errors.push(error);
    }
    inFlight.items--;
    inFlight.bytes -= bytes;
    onFinished();
  };
  for (const [item, bytes] of items) {
    while (inFlight.items > 0 && (inFlight.items >= limits.items || inFlight.bytes + bytes > limits.bytes)) await nextFinished();
    if (errors.length > 0) break;
    void run(item, bytes);
  }
  while (inFlight.items > 0) await nextFinished();
  if (errors.length > 0) throw errors[0];
};
