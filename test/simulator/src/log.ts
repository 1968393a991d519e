/** Writes a line to standard error, because standard output is reserved for results. */
export const log = (text: string): void => {
  process.stderr.write(`${text}\n`);
};
