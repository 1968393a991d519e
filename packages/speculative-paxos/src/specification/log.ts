/**
 * An immutable log, as a linked list: the previous log plus one command. Logs are interned, so within one history, logs with the same
 * commands in the same order are the same object.
 */
export interface Log {
  readonly length: number;
  readonly last?: string;
  readonly before?: Log;
}

/** The intern table: for each log, its extensions by one command. */
const extensions = new WeakMap<Log, Map<string, Log>>();

/**
 * Creates the empty log. All logs of one run of the specification must extend the same empty log, so that equal logs are the same object.
 */
export const emptyLog = (): Log => Object.freeze({ length: 0 });

export const append = (before: Log, last: string): Log => {
  const byCommand = extensions.getOrInsertComputed(before, () => new Map());
  return byCommand.getOrInsertComputed(last, () => Object.freeze({ length: before.length + 1, last, before }));
};

/** Returns the log's prefix of `length` commands, or the whole log if it is no longer than that. */
export const prefixOf = (log: Log, length: number): Log => {
  let at = log;
  while (at.length > length && at.before !== undefined) at = at.before;
  return at;
};

export const hasPrefix = (log: Log, prefix: Log): boolean => prefixOf(log, prefix.length) === prefix;

export const commandsOf = (log: Log): readonly string[] => {
  const commands: string[] = [];
  for (let at = log; at.before !== undefined; at = at.before) commands.push(at.last as string);
  return commands.reverse();
};

/** Returns the logs that are not a prefix of another log in the list. */
export const longestOf = (logs: readonly Log[]): readonly Log[] =>
  logs.filter((log, i) => !logs.some((other, j) => (other === log ? j < i : hasPrefix(other, log))));
