import { defer, first, forkJoin, map, merge, type Observable, of, timer } from 'rxjs';
import type { ResyncLogTimeOptions } from '../../api/admin-options.js';
import { callDeadline } from '../../consensus/call-options.js';
import { RefusedError } from '../../errors.js';
import type { ResyncLogTime } from '../../wiring/protocol.js';
import type { ResolvedGroup } from '../../wiring/resolved-group.js';
import {
  type AdminContext,
  checkOptions,
  formatGroupNames,
  groupsNamed,
  leads,
  matchingRoles,
  notLeadingError,
  responses$,
} from './admin-context.js';

const OPTION_NAMES: readonly string[] = ['groups', 'deadline'] satisfies readonly (keyof ResyncLogTimeOptions)[];

/**
 * Steps each group's log time (the timestamp that commands see) forward to the nodes' wall clocks. Emits a map from each group's name to
 * its step in ms.
 */
export const resyncLogTime$ = (node: AdminContext, options: ResyncLogTimeOptions): Observable<ReadonlyMap<string, number>> =>
  defer(() => {
    checkOptions(options, OPTION_NAMES);
    const deadline = callDeadline(0, options.deadline);
    const withLogTime = groupsNamed(node, options.groups).filter(({ protocol }) => protocol.roles.some(({ keepsLogTime }) => keepsLogTime));
    const led = withLogTime.filter((group) => leads(node, group));
    if (led.length < withLogTime.length && (options.groups !== undefined || led.length === 0)) throw notLeadingError(node, withLogTime);
    if (led.length === 0) return of(new Map<string, number>());
    const timeout$ = timer(deadline, node.scheduler).pipe(map(() => undefined));
    return forkJoin(led.map((group) => merge(stepForward$(node, group), timeout$).pipe(first()))).pipe(
      map((stepsMs) => {
        const missing = led.filter((_, i) => stepsMs[i] === undefined);
        if (missing.some((group) => !leads(node, group))) throw notLeadingError(node, missing);
        if (missing.length > 0)
          throw new RefusedError(
            'UNAVAILABLE',
            `${formatGroupNames(namesOf(missing))}: no majority of the voting nodes reported its clocks and confirmed the new log time within ${deadline} ms. Try again once a majority answers`,
          );
        return new Map(led.map(({ group }, i) => [group.name, stepsMs[i] as number]));
      }),
    );
  });

/** Steps one group's log time forward. Emits the size of the step in ms once the log entry that records it is committed. */
const stepForward$ = (node: AdminContext, group: ResolvedGroup): Observable<number> => {
  const roles = matchingRoles(node, group, ({ keepsLogTime }) => keepsLogTime);
  const message: ResyncLogTime = { kind: 'synod:resyncLogTime' };
  return responses$(node, roles, 'clocks believed', () => {
    for (const role of roles) node.system.deliver({ from: role, to: role, message });
  }).pipe(map(({ by }) => by));
};

const namesOf = (groups: readonly ResolvedGroup[]): readonly string[] => groups.map(({ group }) => group.name);
