import { defer, first, map, type Observable, throwError, timeout } from 'rxjs';
import type { SkipOptions } from '../../api/admin-options.js';
import { callDeadline } from '../../consensus/call-options.js';
import { ConfigurationError, RefusedError, SynodError } from '../../errors.js';
import type { SkipBatch } from '../../wiring/quarantined-batch.js';
import { type AdminContext, checkOptions, groupsNamed, matchingRoles, responses$ } from './admin-context.js';

/** `SkipOptions` in the form that is sent to worker threads. */
interface SkipRequest extends Omit<SkipOptions, 'group'> {
  readonly groups?: readonly string[];
}

const OPTION_NAMES: readonly string[] = ['group', 'slot', 'commands', 'force', 'deadline'] satisfies readonly (keyof SkipOptions)[];
export const SKIP_DEADLINE_MS = 10_000;

const isIndex = (value: number): boolean => Number.isSafeInteger(value) && value >= 0;

/** Validates the options of `node.skip`, and returns the request for `skipInThread$`. */
export const skipRequestOf = (options: SkipOptions): SkipRequest => {
  checkOptions(options ?? {}, OPTION_NAMES);
  const { group, ...rest } = options ?? {};
  const { slot, commands, force = false } = rest;
  if (typeof group !== 'string' || !isIndex(slot) || typeof force !== 'boolean')
    throw new ConfigurationError('BAD_OPTION', 'skip takes { group, slot, force? }: a name, a whole number, and true or false');
  if (commands !== undefined && !(Array.isArray(commands) && commands.length > 0 && commands.every(isIndex)))
    throw new ConfigurationError('BAD_OPTION', 'commands must list at least one position in the batch, counted from 0');
  return { ...rest, groups: [group] };
};

/** Skips a quarantined batch of a group in this thread. Emits a map from the group to the skipped slot. */
export const skipInThread$ = (node: AdminContext, request: object): Observable<ReadonlyMap<string, number>> =>
  defer(() => {
    const { groups, slot, commands, force = false, deadline = SKIP_DEADLINE_MS } = request as SkipRequest;
    const timeoutMs = callDeadline(0, deadline);
    const [role] = groupsNamed(node, groups).flatMap((group) => matchingRoles(node, group, ({ quarantines }) => quarantines));
    if (role === undefined)
      throw new RefusedError(
        'NOT_QUARANTINED',
        `node ${node.identity.self} has no quarantined slot in that group. Call this on a node that has one`,
      );
    const timeoutMessage = `the log has not recorded the skip of slot ${slot} within ${timeoutMs} ms. The node keeps trying, and needs a majority of the voting nodes; its status shows when the quarantine has ended`;
    const message: SkipBatch = { kind: 'skipBatch', slot, commands, force };
    return responses$(node, [role], 'skip ended', () => node.system.deliverLocal({ from: role, to: role, message })).pipe(
      first((event) => event.slot === slot),
      timeout({
        first: timeoutMs,
        scheduler: node.scheduler,
        with: () => throwError(() => new SynodError('SKIP_PENDING', timeoutMessage)),
      }),
      map(({ outcome, reason }) => {
        const message = `${reason}. Nothing was skipped`;
        if (outcome === 'executed') throw new RefusedError('ALREADY_EXECUTED', message);
        if (outcome === 'not quarantined') throw new RefusedError('NOT_QUARANTINED', message);
        if (outcome === 'unreachable') throw new RefusedError('REPLICAS_UNREACHABLE', message);
        if (outcome === 'bad commands') throw new ConfigurationError('BAD_OPTION', message);
        return new Map([[role.group, slot]]);
      }),
    );
  });
