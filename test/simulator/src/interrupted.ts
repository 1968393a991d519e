/** The exit code after Ctrl-C. */
export const INTERRUPTED = 130;
