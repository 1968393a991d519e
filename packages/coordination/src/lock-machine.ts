/** What all versions of the lock state machine have in common. */
export abstract class LockMachine<Command extends { readonly do: string }> {
  /** All commands except `acquire` are still accepted while memory is low, so that locks can be renewed, released and expired. */
  removes(command: Command): boolean {
    return command.do !== 'acquire';
  }

  commandName(command: Command): string {
    return command.do;
  }
}
