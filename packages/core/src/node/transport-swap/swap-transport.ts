import { ContainerModule, type ContainerModuleLoadOptions, type ServiceIdentifier } from 'inversify';
import type { SchedulerLike } from 'rxjs';
import type { Logger } from '../../actor/logger.js';
import { monotonicScheduler } from '../../actor/monotonic-scheduler.js';
import { ConfigurationError } from '../../errors.js';
import type { Transport } from '../../transport/transport.js';
import { SWAP } from '../../transport/transport-swap-interface.js';
import { LOGGER, NODE_IDENTITY, type NodeIdentity, SCHEDULER, TRANSPORT } from '../../wiring/injection-tokens.js';
import { isMemberOrJoining } from '../../wiring/resolved-group.js';
import { DualTransport } from './dual-transport.js';
import { type Side, sidesOf } from './swap-plan.js';

/** Options of `swapTransport`. */
export interface SwapTransportOptions {
  /** The transport part that the cluster has used so far, with unchanged options. */
  readonly from: ContainerModule;
  /** The new transport part. */
  readonly to: ContainerModule;
  /**
   * 0: use only `from`. 1: also listen on `to`. 2: send on `to`, and still listen on `from`. 3: use only `to`. Without a step, a member
   * listens on both, and sends on `to` to each member that answers there. A client then uses only `to`.
   */
  readonly step?: number;
}

/**
 * A transport part that moves a running cluster to another transport, with one rolling restart, or one for each step. Groups keep the size limits
 * that they have on `from`. Throws `ConfigurationError` (`BAD_OPTION`), as does the node's start if the frames of `to` are too small.
 *
 *     swapTransport({ from: tcpTransport({ listen, peers }), to: natsTransport({ servers, maxFrameBytes }), step: 1 })
 */
export const swapTransport = (options: SwapTransportOptions): ContainerModule => {
  for (const side of SIDES) if (typeof options?.[side]?.load !== 'function') throw notTransportError(side);
  const { step = 2 } = options;
  if (step === 0) return options.from;
  if (step !== 1 && step !== 2 && step !== 3)
    throw optionError(`step is ${typeof step === 'string' ? JSON.stringify(step) : String(step)}; allowed: the numbers 0, 1, 2 and 3`);

  const create = (
    identity: NodeIdentity,
    from: Transport | undefined,
    to: Transport | undefined,
    scheduler: SchedulerLike | undefined,
    logger: Logger | undefined,
  ): Transport => {
    if (from === undefined || to === undefined) throw notTransportError(from === undefined ? 'from' : 'to');
    if (from[SWAP] ?? to[SWAP]) throw optionError('swaps cannot be nested. Finish one swap before you begin the next');
    const { maxFrameBytes } = from.capabilities;
    if (step === 3 && to.capabilities.maxFrameBytes > maxFrameBytes)
      logger?.info(`to keep the groups' size limits when you remove swapTransport, give the new transport maxFrameBytes: ${maxFrameBytes}`);
    const isClient = !isMemberOrJoining(identity);
    const isAutomatic = options.step === undefined && !isClient;
    const plan = { from, to, step, isAutomatic, isClient, sides: sidesOf(step, isClient) } as const;
    return new DualTransport(plan, identity, scheduler ?? monotonicScheduler, logger);
  };

  return new ContainerModule((container) => {
    const tokens = { from: Symbol('old transport'), to: Symbol('new transport') };
    container
      .bind(TRANSPORT)
      .toResolvedValue(create, [NODE_IDENTITY, optional(tokens.from), optional(tokens.to), optional(SCHEDULER), optional(LOGGER)])
      .inSingletonScope();
    const loading = SIDES.map((side) => options[side].load(withTransportAs(tokens[side], container)));
    return loading.some((each) => each !== undefined) ? Promise.all(loading).then(() => {}) : undefined;
  });
};

const SIDES: readonly Side[] = ['from', 'to'];

const optional = <Token>(serviceIdentifier: Token) => ({ serviceIdentifier, optional: true as const });

const optionError = (message: string): ConfigurationError => new ConfigurationError('BAD_OPTION', `swapTransport: ${message}`);

const notTransportError = (side: Side): ConfigurationError =>
  optionError(`"${side}" is not a transport part. Pass one such as tcpTransport({ … })`);

/** Returns the container's functions with `token` in place of `TRANSPORT`. Each takes a token as its first argument. */
const withTransportAs = (token: ServiceIdentifier, container: ContainerModuleLoadOptions): ContainerModuleLoadOptions =>
  new Proxy(container, {
    get:
      (target, name) =>
      (id: unknown, ...rest: unknown[]) =>
        Reflect.get(target, name)(id === TRANSPORT ? token : id, ...rest),
  });
