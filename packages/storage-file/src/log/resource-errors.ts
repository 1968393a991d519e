/** Retry interval in ms while the disk is full. */
export const DISK_FULL_RETRY_MS = 1_000;

const DISK_FULL_CODES: readonly unknown[] = ['ENOSPC', 'EDQUOT'];

/** True if the error means that the disk is full or a quota is exceeded. */
export const isDiskFull = (error: unknown): boolean => error instanceof Error && 'code' in error && DISK_FULL_CODES.includes(error.code);

const TOO_MANY_FILES_CODES: readonly unknown[] = ['EMFILE', 'ENFILE'];

/** True if the error means that the process or system is out of file descriptors. Sockets count toward that limit. */
export const hasTooManyFiles = (error: unknown): boolean =>
  error instanceof Error && 'code' in error && TOO_MANY_FILES_CODES.includes(error.code);
