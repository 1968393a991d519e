import {
  catchError,
  concat,
  concatMap,
  defer,
  EMPTY,
  merge,
  type Observable,
  type SchedulerLike,
  take,
  tap,
  throwError,
  timer,
} from 'rxjs';
import { SynodError } from '../../errors.js';
import { badAddress } from '../../transport/address-errors.js';
import { addressesOfKind, formatDualAddress, parseDualAddress } from '../../transport/dual-address.js';
import type { Side, SwapPlan } from './swap-plan.js';

/** Delay before an address is also probed on the second transport, whose handshake the first one's port would report as an error. */
const SECOND_PROBE_DELAY_MS = 250;

export class SwapAddresses {
  /** The transport on which a node last answered at each address. */
  readonly #probed = new Map<string, Side>();
  /** The last address that was given for each node. */
  readonly #inUse = new Map<string, string>();

  constructor(
    private readonly plan: SwapPlan,
    private readonly scheduler: SchedulerLike,
  ) {}

  get own(): string | undefined {
    const { from, to, sides } = this.plan;
    if (sides.length === 1) return this.plan[sides[0]].reachedAt;
    if (from.reachedAt === undefined && to.reachedAt === undefined) return undefined;
    return formatDualAddress([from, to].map(({ kind = '', reachedAt = '' }) => [kind, reachedAt]));
  }

  wasAt(at: string): void {
    const candidates = this.#candidates(at);
    for (const [side, address] of parseDualAddress(at) ? candidates : candidates.slice(0, 1)) this.plan[side].wasAt?.(address);
  }

  /**
   * A single address goes to the first transport that accepts it. It normally belongs to the preferred one: in step 1 to a peer that has
   * not begun the swap, and in step 2 to a peer that has finished it. In an automatic swap both kinds of peer exist, so both get it.
   */
  reach(node: string, at: string): void {
    this.#inUse.set(node, at);
    const isDual = parseDualAddress(at) !== undefined;
    const errors: unknown[] = [];
    const candidates = this.#candidates(at);
    for (const [side, address] of candidates)
      try {
        this.plan[side].reach?.(node, address);
        if (!isDual && !this.plan.isAutomatic) return;
      } catch (error) {
        errors.push(error);
      }
    if (errors.length > 0 && (isDual || errors.length === candidates.length)) throw errors[0];
  }

  forget(node: string): void {
    this.#inUse.delete(node);
  }

  identify$(at: string): Observable<string> {
    return defer(() => {
      const errors: unknown[] = [];
      const probes = this.#candidates(at).map(([side, address], i) =>
        timer(i * SECOND_PROBE_DELAY_MS, this.scheduler).pipe(
          concatMap(() => this.plan[side].identify?.(address) ?? EMPTY),
          tap((node) => {
            this.#probed.set(at, side);
            // `reach` may have chosen the wrong transport, and is not called again for an unchanged address.
            if (this.#inUse.get(node) === at) this.plan[side].reach?.(node, address);
          }),
          catchError((error) => {
            errors.push(error);
            return EMPTY;
          }),
        ),
      );
      const failure = (): unknown =>
        errors.find((error) => !(error instanceof SynodError && error.code === 'BAD_ADDRESS')) ??
        errors[0] ??
        badAddress(at, 'an address of the old or the new transport');
      return concat(merge(...probes), throwError(failure)).pipe(take(1));
    });
  }

  /** Returns the transports that `at` may be meant for, the most likely first, each with its part of the address. */
  #candidates(at: string): readonly (readonly [Side, string])[] {
    const { sides } = this.plan;
    return [...new Set([this.#probed.get(at) ?? sides[0], ...sides])].flatMap((side) => {
      const transport = this.plan[side];
      const address = addressesOfKind(at, transport.kind).at(side === 'from' ? 0 : -1);
      return address === undefined || transport.reach === undefined ? [] : [[side, address] as const];
    });
  }
}
