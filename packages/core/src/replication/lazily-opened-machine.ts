import { wrapMachine, wrapOnDisk } from './machine-forwarding.js';
import type { MachineVersions, StateMachine } from './state-machine.js';

/**
 * Returns a state machine that calls `open` only when its state is first needed. Until then `template`, a machine of the same kind,
 * provides codecs and validation. Every client and thread of a node creates a machine before the storage is locked; this way only the role
 * that executes commands opens the state's directory.
 */
export const deferredMachine = (template: StateMachine, open: () => StateMachine): StateMachine => {
  let machine: StateMachine | undefined;
  let isClosed = false;
  const target = (): StateMachine => machine ?? (isClosed ? template : (machine = open()));
  const close = (): void => {
    isClosed = true;
    machine?.onDisk?.close();
  };
  const current = (): MachineVersions => target().versions as MachineVersions;
  const { onDisk, versions } = template;
  const overrides: Partial<StateMachine> = {
    ...(onDisk && { onDisk: wrapOnDisk(target, { close }) }),
    ...(versions && {
      versions: {
        known: versions.known,
        waits: versions.waits,
        needs: (command) => versions.needs(command),
        queryNeeds: (query) => versions.queryNeeds?.(query) ?? 1,
        get inForce() {
          return current().inForce;
        },
        switchTo: (version, at) => current().switchTo(version, at),
        tryNewest: (at) => current().tryNewest(at),
      },
    }),
  };
  return wrapMachine(target, overrides, () => machine ?? template);
};
