/** Replaces `instanceof Error`, which is false for the driver's errors inside a sandbox such as Jest's. */
export const isError = (value: unknown): value is Error =>
  typeof (value as Partial<Error> | null | undefined)?.stack === 'string' || value instanceof Error;
