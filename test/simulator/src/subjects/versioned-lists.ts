import {
  group,
  localReplica,
  multiPaxos,
  RefusedError,
  type SubmitOptions,
  type SynodError,
  stateMachine,
  type Topology,
  UnknownOutcomeError,
} from '@synod/core';
import type { ApplyEvent } from '@synod/core/consensus';
import { legacyText } from '@synod/core/internal/text';
import {
  type Coverage,
  eventCoverage,
  type ListClient,
  listWorkload,
  type NodeParts,
  RollingUpgradeOperator,
  type Subject,
  type Workload,
  type World,
} from '@synod/core/simulation';
import { catchError, map, type Observable } from 'rxjs';
import { versionOf } from '../../../../packages/core/dist/replication/log/entry.js';
import { NoPlaceError, VersionedList } from '../versioned-list.js';
import { small } from './common.js';
import { listOn } from './lists.js';

/** One in this many commands throws. Each version throws at different commands. */
const ONE_OF = 16;

const throwsIn =
  (version: number) =>
  (op: string): boolean =>
    [...op].reduce((sum, letter) => sum + letter.charCodeAt(0), 0) % ONE_OF === version;

const commandThrew: Coverage = {
  name: 'command threw',
  watch: (seen) => ({
    answered: ({ reason }) => {
      if (reason !== undefined && legacyText.isCommandThrew(reason)) seen();
    },
  }),
};

/** The result of repaired rules, which refuse a command at which they used to throw. */
const REFUSED = -1;

/** Turns a refused command into an error with the same guarantee: the command had no effect. */
const refusing = (answer$: Observable<unknown>): Observable<unknown> =>
  answer$.pipe(
    map((place) => {
      if (place === REFUSED) throw new RefusedError('REFUSED', 'the rules refuse it');
      return place;
    }),
    catchError((error) => {
      if (error instanceof UnknownOutcomeError) {
        const retry$ = error.retry$.bind(error);
        Object.defineProperty(error, 'retry$', { value: (options?: SubmitOptions) => refusing(retry$(options)) });
      }
      throw error;
    }),
  );

/**
 * Programs with such rules. If a node stops because it throws at a command that another one has executed, the rules are repaired for that command
 * before the node starts again.
 */
class Programs {
  readonly #repaired = new Set<string>();

  list({ incarnation, recorder }: NodeParts, version: number): VersionedList {
    // A first incarnation means that a new history has started.
    if (incarnation === 1) this.#repaired.clear();
    const repaired = new Set(this.#repaired);
    return new VersionedList(recorder, version, { throwsAt: throwsIn(version), refuses: (op) => repaired.has(op), refusal: REFUSED });
  }

  readonly workload: Workload<ListClient> = {
    ...listWorkload(),
    ask: (...asked) => refusing(listWorkload().ask(...asked)),
  };

  readonly mayFail = (error: Error): boolean => {
    if (error.cause instanceof NoPlaceError) this.#repaired.add(error.cause.op);
    // A node with repaired rules may be the first to execute such a command.
    return error.cause instanceof NoPlaceError || (error as Partial<SynodError>).code === 'EXECUTED_ALONE';
  };
}

const OPERATOR_INTERVAL_MS = 1000;

/**
 * Acts as docs/operate.md instructs: if nodes died before they recorded a throw, they quarantine the command, and the operator skips it. A
 * quarantine for any other reason is left alone, so it still counts as a lack of progress.
 */
const skipThrowingCommands = (world: World): undefined => {
  const check = (): void => {
    for (const id of world.up) {
      const { node, running, paused } = world.host(id);
      const quarantined = running && !paused ? node?.status().groups.list?.quarantined : undefined;
      if (quarantined?.threw === undefined) continue;
      // A refused skip is tried again at the next check.
      node?.skip({ group: 'list', slot: quarantined.slot }).catch(() => {});
    }
    world.scheduler.schedule(check, OPERATOR_INTERVAL_MS);
  };
  world.scheduler.schedule(check, OPERATOR_INTERVAL_MS);
};

const throwing = (placed: Topology, programs: Programs): Subject<ListClient> => {
  const subject = listOn(placed);
  return {
    ...subject,
    group: (parts) =>
      group(
        'list',
        multiPaxos(small(placed)),
        stateMachine(() => programs.list(parts, 1)),
        localReplica(false),
      ),
    workload: programs.workload,
    mayFail: programs.mayFail,
    operate: skipThrowingCommands,
    coverage: [...(subject.coverage ?? []), commandThrew],
  };
};

/** The list, with rules that throw at some commands. */
export const throwingListOn = (placed: Topology): Subject<ListClient> => throwing(placed, new Programs());

/** The list with throwing rules, while nodes are upgraded to the next version and some roll back. */
export const versionedListOn = (placed: Topology): Subject<ListClient> => {
  const programs = new Programs();
  const changing = new RollingUpgradeOperator();
  const subject = throwing(placed, programs);
  return {
    ...subject,
    group: (parts) => {
      const first = stateMachine(() => programs.list(parts, 1));
      const next = () =>
        stateMachine(() => programs.list(parts, 2), {
          version: 2,
          before: first,
          migrate: (before, now: VersionedList) => now.continueFrom(before),
        });
      return group('list', multiPaxos(small(placed)), changing.runsNewProgram(parts) ? next() : first, localReplica(false));
    },
    coverage: [
      ...(subject.coverage ?? []),
      eventCoverage<ApplyEvent>('next version in force', 'apply', ({ entry, late }) => !late && versionOf(entry) === 2),
    ],
    programs: changing,
    operate: (world) => {
      skipThrowingCommands(world);
      return changing.operate(world);
    },
  };
};
