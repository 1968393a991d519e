import {
  concat,
  concatMap,
  defer,
  EMPTY,
  from,
  ignoreElements,
  map,
  merge,
  type Observable,
  of,
  retry,
  type SchedulerLike,
  Subject,
  take,
  tap,
  throwError,
  throwIfEmpty,
  timeout,
  timer,
} from 'rxjs';
import type { Logger } from '../../actor/logger.js';
import { ConfigurationError, errorFrom, SynodError } from '../../errors.js';
import type { Transport } from '../../transport/transport.js';
import type { NodeIdentity } from '../../wiring/injection-tokens.js';
import type { TopologyResponse } from '../messages/directory.js';
import { StartupChannel } from './startup-channel.js';

/** Max time in ms to keep trying the join addresses. It applies only to clients and development setups. */
const JOIN_TIMEOUT_MS = 30_000;
/** Max time in ms to wait for one node's reply. */
const REPLY_TIMEOUT_MS = 5_000;
/** Time in ms after which the joining node logs that it is waiting, even if no reason is known yet. */
const WAIT_LOG_DELAY_MS = 2_000;
/** Head start in ms of each join address over the next. */
const NEXT_ADDRESS_DELAY_MS = 250;
/** Delay in ms between join requests. */
const RETRY_DELAY_MS = 1_000;

export interface JoinReply extends TopologyResponse {
  readonly by: string;
}

export interface JoinComponents {
  readonly identity: NodeIdentity;
  readonly transport: Transport;
  readonly scheduler: SchedulerLike;
  readonly logger: Logger;
}

/**
 * Starts the transport and fetches a running cluster's initial topology, which determines the number that identifies each group in frames.
 * Fails with `ConfigurationError` (`BAD_ADDRESS`), or with `SynodError` (`CANNOT_JOIN`) if no node answers in time.
 */
export const fetchTopology$ = (parts: JoinComponents): Observable<JoinReply> =>
  defer(() => {
    const { identity, transport, scheduler, logger } = parts;
    const { self, called = self, join = [], init, onJoinFailure } = identity;
    let deadline = (init ?? onJoinFailure) === undefined ? scheduler.now() + JOIN_TIMEOUT_MS : Number.POSITIVE_INFINITY;
    const failures = new Map<string, string>();
    const reportFailures = (): void => onJoinFailure?.([...failures.values()]);
    const recordFailure = (at: string, error: Error): void => {
      if (error instanceof SynodError && error.code === 'BAD_ADDRESS')
        throw new ConfigurationError('BAD_ADDRESS', `join: ${error.message}`, { cause: error });
      if (failures.get(at) !== error.message) logger.warn(`node ${called} cannot join yet, and keeps trying: ${error.message}`);
      failures.set(at, error.message);
      reportFailures();
    };
    /** Keeps trying one address until the deadline. Adds the next as soon as this one fails or is slow. */
    const attemptsFrom$ = ([at, ...others]: readonly string[]): Observable<JoinReply> => {
      if (at === undefined) return EMPTY;
      const failed$ = new Subject<void>();
      const others$ = merge(failed$, timer(NEXT_ADDRESS_DELAY_MS, scheduler)).pipe(
        take(1),
        concatMap(() => attemptsFrom$(others)),
      );
      const own$ = requestAtAddress$(at, parts).pipe(
        retry({
          delay: (thrown) =>
            defer(() => {
              recordFailure(at, errorFrom(thrown));
              failed$.next();
              if (isClientLimit(thrown)) deadline = Math.max(deadline, scheduler.now() + JOIN_TIMEOUT_MS);
              return scheduler.now() < deadline ? timer(RETRY_DELAY_MS, scheduler) : EMPTY;
            }),
        }),
      );
      return merge(others$, own$);
    };
    const reply$ = attemptsFrom$(join).pipe(
      tap(({ by }) => {
        // A client's default logger prints only warnings, so a failure would otherwise remain its last line.
        if (onJoinFailure !== undefined && failures.size > 0) logger.warn(`node ${called} has now reached its cluster through ${by}`);
      }),
      throwIfEmpty(() =>
        cannotJoinError(
          identity,
          join.flatMap((at) => failures.get(at) ?? []),
        ),
      ),
    );
    const waitWarning$ = timer(WAIT_LOG_DELAY_MS, scheduler).pipe(
      tap(() => {
        if (failures.size === 0) logger.warn(`node ${self} is trying to join through ${join.join(', ')}, and has no response yet`);
      }),
      ignoreElements(),
    );
    // The start of a transport with a broker lasts until that admits it.
    const brokerFailures$ = transport.status$.pipe(
      tap((status) => {
        if (status.status === 'unreachable') onJoinFailure?.([`no connection to its broker: ${status.reason}`]);
        else if (status.status === 'listening') reportFailures();
      }),
      ignoreElements(),
    );
    const start$ = defer(() => transport.start()).pipe(ignoreElements());
    return merge(brokerFailures$, concat(start$, merge(waitWarning$, reply$))).pipe(take(1));
  });

/** True if a node has refused this client at its connection limit. That proves the address right, so the join timeout starts again. */
const isClientLimit = (error: unknown): boolean => error instanceof SynodError && error.diagnosis?.code === 'TOO_MANY_CLIENTS';

const requestAtAddress$ = (at: string, parts: JoinComponents): Observable<JoinReply> =>
  defer(() => from(parts.transport.identify?.(at) ?? EMPTY)).pipe(
    take(1),
    concatMap((node) => requestFromNode$(node, at, parts).pipe(map((cluster) => ({ ...cluster, by: node })))),
  );

const requestFromNode$ = (
  node: string,
  at: string,
  { identity: { self, cluster }, transport, scheduler }: JoinComponents,
): Observable<TopologyResponse> => {
  if (node === self) return throwError(() => new SynodError('NOBODY_ANSWERS', `${at} is this node's own address`));
  const channel = new StartupChannel({ self, cluster }, transport);
  const responses$ = channel.received$.pipe(
    concatMap(({ from, message }) => {
      if (message.kind !== 'topologyResponse' || from !== node) return EMPTY;
      if (message.founders.length > 0) return of(message);
      throw new SynodError('NOBODY_ANSWERS', `node ${node} at ${at} is also waiting for its cluster`);
    }),
  );
  const refusals$ = transport.status$.pipe(
    tap((status) => {
      if (status.status === 'disconnected' && status.node === node && status.diagnosis?.code === 'TOO_MANY_CLIENTS')
        throw new SynodError('NOBODY_ANSWERS', status.reason ?? `node ${node} has too many clients`, { diagnosis: status.diagnosis });
    }),
    ignoreElements(),
  );
  const sendRequest = (): void => channel.send(node, { kind: 'topologyRequest', round: 0 });
  transport.reach?.(node, at);
  return merge(responses$, refusals$, timer(0, RETRY_DELAY_MS, scheduler).pipe(tap(sendRequest), ignoreElements())).pipe(
    take(1),
    timeout({
      first: REPLY_TIMEOUT_MS,
      scheduler,
      with: () =>
        throwError(
          () =>
            new SynodError(
              'NOBODY_ANSWERS',
              `node ${node} at ${at} did not send its cluster's initial configuration. Check that the cluster is named ${JSON.stringify(cluster)}, that it has no running node ${self}, and that node ${node} has finished starting`,
            ),
        ),
    }),
  );
};

const cannotJoinError = ({ self, called = self, cluster }: NodeIdentity, reasons: readonly string[]): SynodError =>
  new SynodError(
    'CANNOT_JOIN',
    `node ${called} found no cluster ${JSON.stringify(cluster)} to join within ${JOIN_TIMEOUT_MS / 1000} s: set "join" to the address of a running member, and "name" to the name of its cluster. Attempts: ${reasons.join('; ')}`,
    { diagnosis: { code: 'NO_CLUSTER_FOUND', cluster, attempts: reasons } },
  );
