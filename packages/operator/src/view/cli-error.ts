export const EXIT = {
  /** The cluster is healthy, or the requested operation succeeded. */
  well: 0,
  /** The cluster has a problem, or it refused the request. */
  failure: 1,
  usage: 2,
  noResponse: 3,
} as const;

export type Exit = (typeof EXIT)[keyof typeof EXIT];

/** Why an operator port did not respond: nothing listens there, or its process accepts connections and sends nothing. */
export type PortState = 'CLOSED' | 'HUNG';

/** An error that ends the command with an exit code. Its message includes the remedy. */
export class CliError extends Error {
  constructor(
    readonly exit: Exit,
    message: string,
    readonly code = exit === EXIT.usage ? 'CALLED_WRONGLY' : 'FAILED',
    readonly portState?: PortState | undefined,
  ) {
    super(message);
  }
}

/** The connection to a node was lost in the middle of its response. */
export class ConnectionLostError extends CliError {}

const STOPPING_CODES: readonly string[] = ['STOPPED', 'NOT_RUNNING'];

/**
 * True if the failure is transient, so that another node may succeed: this one is unreachable or stopping, and the request itself is valid.
 */
export const isTransient = (cliError: CliError): boolean =>
  cliError instanceof ConnectionLostError || cliError.exit === EXIT.noResponse || STOPPING_CODES.includes(cliError.code);

/** Creates a usage error (exit code 2). */
export const usageError = (message: string, code?: string): CliError => new CliError(EXIT.usage, message, code);

/** The codes of an argument that is malformed, or names something that does not exist. */
const ARGUMENT_CODES: readonly unknown[] = [
  'BAD_CHANGE',
  'BAD_OPTION',
  'BAD_REQUEST',
  'EISDIR',
  'ENAMETOOLONG',
  'ENOENT',
  'ENOTDIR',
  'NO_BACKUP',
  'NO_MEMBER',
  'NOT_STORED',
  'UNKNOWN_DATABASE',
  'UNKNOWN_GROUP',
];

/** Creates the error for a problem of the cluster or a refusal (exit code 1), or for an argument that was found wrong later (2). */
export const failure = (message: string, code?: string): CliError =>
  new CliError(ARGUMENT_CODES.includes(code) ? EXIT.usage : EXIT.failure, message, code);
