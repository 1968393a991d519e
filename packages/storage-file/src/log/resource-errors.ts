/** Retry interval in ms while the disk is full. */
export const DISK_FULL_RETRY_MS = 1_000;

const codeOf = (error: unknown): unknown => (error as { readonly code?: unknown } | null | undefined)?.code;

const DISK_FULL_CODES: readonly unknown[] = ['ENOSPC', 'EDQUOT'];

/** True if the error means that the disk is full or a quota is exceeded. */
export const isDiskFull = (error: unknown): boolean => DISK_FULL_CODES.includes(codeOf(error));

const TOO_MANY_FILES_CODES: readonly unknown[] = ['EMFILE', 'ENFILE'];

/** True if the error means that the process or system is out of file descriptors. Sockets count toward that limit. */
export const hasTooManyFiles = (error: unknown): boolean => TOO_MANY_FILES_CODES.includes(codeOf(error));
