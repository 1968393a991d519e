import { ContainerModule, type ServiceIdentifier } from 'inversify';
import { BehaviorSubject, concat, map, type Observable, of, type SchedulerLike, switchMap, timer } from 'rxjs';

/** The state of the program's own work: `runNode` reports whether its `serve` function has returned. */
export type ProgramState = 'starting' | 'serving' | 'stopping';

/**
 * Time in ms for which a program must stay in a state without failing. A `serve` function that has not returned may be an endless loop, or
 * wait for a connection that will time out.
 */
const PROBATION_MS = { starting: 20_000, serving: 3_000 };

export const PROGRAM_STATE = Symbol.for('@synod/core/program-state') as ServiceIdentifier<Observable<ProgramState>>;

/** Returns a node part, and a function that reports the program's state through it. Without the part, a program serves from the start. */
export const programStateReporter = (): { readonly part: ContainerModule; readonly report: (state: ProgramState) => void } => {
  const state$ = new BehaviorSubject<ProgramState>('starting');
  return {
    part: new ContainerModule(({ bind }) => void bind(PROGRAM_STATE).toConstantValue(state$)),
    report: (state) => state$.next(state),
  };
};

/** Emits whether the program may still fail at startup, or is stopping. A single voter must not come to depend on such a node. */
export const isProgramUnproven$ = (scheduler: SchedulerLike, state$: Observable<ProgramState> = of('serving')): Observable<boolean> =>
  state$.pipe(
    switchMap((state) =>
      state === 'stopping' ? of(true) : concat(of(true), timer(PROBATION_MS[state], scheduler).pipe(map(() => false))),
    ),
  );
