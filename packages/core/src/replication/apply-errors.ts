import type { ActorContext } from '../actor/actor.js';
import type { Effects } from '../actor/effect.js';
import { messageOf, SynodError } from '../errors.js';
import { emitEvent } from '../status/events.js';
import { oneLine } from '../text/sanitize-line.js';
import { showsData } from '../text/shows-data.js';
import { bugFramesOf, bugLocationOf } from './bug-stacks.js';
import type { SkippedCommands } from './log/skipped-commands.js';

/** A fatal error that stops the node: this replica could not execute the log as the others did. */
export class ApplyError extends SynodError {
  override readonly name = 'ApplyError';
}

/** Max number of characters of a thrown value in a message. The value may contain a whole command. */
const MAX_THROWN_CHARACTERS = 1000;

/**
 * Builds the error message for a state machine that threw on a command that cannot be skipped. The command stays in the log, so all
 * replicas fail in the same way, unless it was executed before being chosen, as in Speculative Paxos: then it may be gone after a restart.
 * `where` identifies the command in its protocol's terms.
 */
export const applyFailedMessage = (where: string, cause: unknown): string =>
  `the state machine threw at ${where}: ${formatThrown(cause)} Every replica stops at this command, and again after a restart if its log has it, until "apply" returns a result for it`;

/**
 * Builds the message for the caller of a command that threw. The wording must be identical on every replica, because results are part of
 * the replicated state, and JavaScript's own error messages differ between versions. `where` identifies the command in its protocol's
 * terms.
 */
export const noEffectMessage = (where: string): string =>
  `the state machine threw at ${where}, so this command has no effect; what it threw is in the log of each node that executed it`;

/** Rolls a state machine back to before a command that threw `cause`. Throws `ApplyError`. */
export const rollBackAfterThrow = (history: { rollback(): boolean }, where: () => string, cause: unknown): void => {
  let isRolledBack: boolean;
  try {
    isRolledBack = history.rollback();
  } catch (replayError) {
    const threw = `the state machine threw at ${where()}: ${formatThrown(cause)}`;
    const other = `It also threw while replaying earlier commands for the rollback: ${formatThrown(replayError)}`;
    const advice =
      'This means that "apply" depends on more than the command and the state. Keep all data in the state, and use no clock or randomness';
    throw new ApplyError('NOT_REPEATABLE', `${threw} ${other} ${advice}. This node is stopping, because its state is lost. Restart it`, {
      cause: replayError,
    });
  }
  if (!isRolledBack)
    throw new ApplyError('APPLY_FAILED', `${applyFailedMessage(where(), cause)}; its state is too large to roll back`, { cause });
};

/** Describes a command's position in the log, and the command itself if known. */
export const describeCommandPosition = (slot: number, command: number, what?: string): string =>
  `slot ${slot}, command ${command} of its batch${what === undefined ? '' : ` (${what})`}`;

/**
 * Builds the error for a throw from an on-disk state machine. Such a machine returns command errors to callers, so a throw is a failure
 * local to this node.
 */
export const stateNotKeptError = (slot: number, cause: unknown): ApplyError =>
  new ApplyError(
    'STATE_NOT_KEPT',
    `this node cannot write the state to its disk at slot ${slot}: ${formatThrown(cause)} It is stopping, and the other nodes continue. Fix the cause and restart it: no data is lost`,
    { cause },
  );

/** Text for error messages: the possible reasons why a command throws on some replicas but not on others, most common first. */
const DIVERGENCE_CAUSES =
  'another version of your program; input that "apply" reads from outside the state, such as a variable, a file or a setting; another version of a library or of Node; or too little memory';

/** Builds the error for a command that throws when it is replayed after a restart, although it may already have taken effect before. */
export const replayFailedError = (where: string, cause: unknown): ApplyError =>
  new ApplyError(
    'APPLY_FAILED',
    `the state machine threw at ${where}: ${formatThrown(cause)} This command was logged before the node started, so another version of your program may have executed it. Every replica stops at it, and again after a restart, until "apply" returns a result for it. Run the earlier version, or fix this one. The data is unchanged`,
    { cause },
  );

/** Builds the error for a command that the log lets stand, but that throws on every replica. */
export const threwEverywhereError = (where: string, cause: unknown): ApplyError =>
  new ApplyError(
    'APPLY_FAILED',
    `the state machine threw at ${where}: ${formatThrown(cause)} The log records that this command takes effect, but it now throws on every replica. Start one node with a larger stack, more memory or a fixed program: the others then copy its state. The data is unchanged`,
    { cause },
  );

/** Builds the error that stops a replica whose state machine threw on a command that other replicas executed successfully. */
export const threwAloneError = (where: string, cause: unknown): ApplyError =>
  new ApplyError(
    'THREW_ALONE',
    `the state machine threw at ${where}: ${formatThrown(cause)} Other replicas executed this command, so this node is stopping before it diverges from them. Restart it, which helps if a query had modified its state. If it stops there again, check what differs on this node: ${DIVERGENCE_CAUSES}`,
    { cause },
  );

/** Builds the error for a node that executed commands that the other replicas skipped. `location` is where this node holds their effect. */
export const executedAloneError = ({ slot, commands }: SkippedCommands, location: 'memory' | 'its data', what?: string): ApplyError =>
  new ApplyError(
    'EXECUTED_ALONE',
    `this node has executed ${describeCommandPosition(slot, commands[0] as number, what)}, which threw on the other replicas and has no effect there. ${
      location === 'memory'
        ? 'This node is stopping, because its state has diverged. Restart it: it will skip that command'
        : 'The effect is already in its stored data. Replace this node with an empty one (docs/membership.md)'
    }. Check what differs on this node: ${DIVERGENCE_CAUSES}`,
  );

/**
 * Builds the error for restoring a diverged snapshot: its node had executed commands that the other replicas skipped, and had not yet
 * detected that.
 */
export const divergedSnapshotError = ({ slot, commands }: SkippedCommands, node: string): ApplyError =>
  new ApplyError(
    'EXECUTED_ALONE',
    `node ${node} has executed ${describeCommandPosition(slot, commands[0] as number)}, which threw on the other replicas and has no effect there. Its snapshot, the newest of these copies, includes the effect. Restore from the copies of the other nodes only`,
  );

/**
 * Reports to the operator the commands of a batch that threw, and why. Each distinct reason is reported once, because a batch may hold
 * thousands of commands.
 */
export const reportCommandFailures = (
  { logger }: Pick<ActorContext, 'logger'>,
  effects: Effects,
  slot: number,
  failures: readonly CommandFailure[],
  advice: string,
): void => {
  for (const [why, alike] of Map.groupBy(failures, ({ cause }) => formatForLog(cause))) {
    const [first, times] = [alike[0] as CommandFailure, alike.length];
    const where = `${describeCommandPosition(slot, first.command, first.what)}${times === 1 ? '' : `, and at ${times - 1} more of that batch`}`;
    const threw = `the state machine threw at ${where}:`;
    emitEvent(effects, { event: 'command threw', reason: `${threw} ${nameOfThrown(first.cause)}` });
    logger.warn(`${threw} ${why} The command has no effect, and its caller gets an error. ${advice}${bugLocationOf(first.cause)}`);
  }
};

/**
 * Formats a value thrown by user code as a one-line sentence, adding a full stop if it has none. The message may quote user data, so it
 * is only for callers and the log. Status and events use `nameOfThrown`.
 */
export const formatThrown = (thrown: unknown): string => {
  const text = textOf(thrown);
  const line = oneLine(text.length > MAX_THROWN_CHARACTERS ? `${text.slice(0, MAX_THROWN_CHARACTERS)}…` : text);
  return line.endsWith('.') ? line : `${line}.`;
};

/** Like `formatThrown`, but names only the class of a bug, because JavaScript's own messages quote data, as those of `JSON.parse` do. */
export const formatForLog = (thrown: unknown): string => (bugFramesOf(thrown) === undefined ? formatThrown(thrown) : nameOfThrown(thrown));

/** Like `formatThrown`, but names only the class of the error, such as `TypeError.` */
export const nameOfThrown = (thrown: unknown): string => {
  if (showsData()) return formatThrown(thrown);
  return `${/^\w*(Error|Exception)(?=:|$)/.exec(typeof thrown === 'object' ? textOf(thrown) : '')?.[0] ?? 'an error'}.`;
};

/** Describes an error for status and events: one of Synod's by its message, without those of the user's errors that caused it. */
export const describeFailure = (error: unknown): string => {
  if (!(error instanceof SynodError)) return nameOfThrown(error);
  if (showsData()) return error.message;
  // This message quotes two errors, of which only the second is its cause.
  let text = error.code === 'NOT_REPEATABLE' ? error.message.replace(/: .*(?= It also threw while)/s, '.') : error.message;
  let { cause } = error;
  while (cause instanceof SynodError) cause = cause.cause;
  // The errors of system calls describe a disk or a socket.
  if (cause === undefined || /^E[A-Z]+: .+, \w+( '|$)/.test(messageOf(cause))) return text;
  text = text.replaceAll(`: ${formatThrown(cause)}`, `: ${nameOfThrown(cause)}`);
  return text.replaceAll(` failed: ${messageOf(cause)}`, ` failed: ${nameOfThrown(cause).slice(0, -1)}`);
};

const textOf = (thrown: unknown): string => {
  try {
    return String(thrown);
  } catch {
    return 'a value that cannot be converted to a string';
  }
};

/** A command for which the state machine threw. */
export interface CommandFailure {
  /** Zero-based index of the command in its batch. */
  readonly command: number;
  readonly cause: unknown;
  /** Human-readable description of the command. */
  readonly what?: string | undefined;
}
