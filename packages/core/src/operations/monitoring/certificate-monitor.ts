import type { KnownCertificate } from '../../api/node-status.js';
import type { Certificate, Certificates } from '../../transport/transport.js';
import type { WallClock } from '../../wiring/injection-tokens.js';
import type { EventReporter } from './event-reporter.js';

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
/** Time in ms before a certificate's expiry at which warnings start. Long enough for an operator who is away for a week. */
const EXPIRY_WARNING_MS = 14 * DAY_MS;
/**
 * For a certificate that was renewed before, warnings start only when at most this fraction of its validity is left. Its renewal is
 * evidently managed, and may happen daily.
 */
const RENEWED_WARNING_FRACTION = 1 / 4;
/** Interval in ms between certificate checks, which may read files. */
const CHECK_INTERVAL_MS = 60_000;

/**
 * Certificate expiry monitor. It warns in advance, because there are no symptoms before expiry, and afterwards broken connections cannot be
 * reopened.
 */
export class CertificateMonitor {
  #certificates: readonly Certificate[] = [];
  readonly #renewed = new Set<string>();
  /** For each certificate by name, the validity state (such as expired) that was last warned about, and the time of that warning. */
  readonly #lastWarnings = new Map<string, { readonly state: ValidityState; readonly at: number }>();
  #nextCheckAt = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly node: string,
    private readonly sources: readonly Certificates[],
    private readonly clock: WallClock,
    private readonly reports: Pick<EventReporter, 'emit' | 'warn'>,
  ) {}

  get all(): readonly KnownCertificate[] {
    return this.#certificates.map((each) => {
      if (each.notReplaced !== undefined) return { ...each, warning: this.#reloadWarning(each, each.notReplaced) };
      const state = this.#stateOf(each);
      return state === 'right' ? each : { ...each, warning: this.#validityWarning(each, state) };
    });
  }

  /** Checks the certificates if a check is due. Call this periodically, with `now` from a monotonic clock. */
  check(now: number): void {
    if (this.sources.length === 0 || now < this.#nextCheckAt) return;
    this.#nextCheckAt = now + CHECK_INTERVAL_MS;
    const before = new Map(this.#certificates.map((each) => [each.name, each]));
    this.#certificates = this.sources.flatMap((source) => source());
    for (const each of this.#certificates) {
      if (each.until > (before.get(each.name)?.until ?? Number.POSITIVE_INFINITY)) this.#renewed.add(each.name);
      this.#report(each, now);
    }
  }

  #report(certificate: Certificate, now: number): void {
    const { name } = certificate;
    const lastWarning = this.#lastWarnings.get(name);
    const state = this.#stateOf(certificate);
    if (state === 'right') {
      if (this.#lastWarnings.delete(name)) this.reports.emit({ event: 'certificate right again', certificate: name });
    } else if (lastWarning?.state !== state || now - lastWarning.at >= DAY_MS) {
      this.#lastWarnings.set(name, { state, at: now });
      this.reports.warn({ event: 'certificate runs out', certificate: name, reason: this.#validityWarning(certificate, state) });
    }
  }

  #stateOf({ name, from, until }: Certificate): ValidityState {
    const now = this.clock.now();
    if (now < from) return 'not yet';
    if (now >= until) return 'over';
    const warningMs = this.#renewed.has(name) ? Math.min(EXPIRY_WARNING_MS, (until - from) * RENEWED_WARNING_FRACTION) : EXPIRY_WARNING_MS;
    return until - now < warningMs ? 'soon' : 'right';
  }

  /** Returns the status warning for a failed certificate reload. The transport already reported the failure when it happened. */
  #reloadWarning({ until }: Certificate, why: string): string {
    const end = `${until <= this.clock.now() ? 'expired' : 'expire'} on ${dateOf(until)}`;
    return `node ${this.node} cannot use its new certificates: ${why}. It keeps using the previous ones, which ${end}, and would fail to restart with the new ones`;
  }

  #validityWarning({ name, from, until }: Certificate, state: Exclude<ValidityState, 'right'>): string {
    const subject = `node ${this.node} has a certificate, ${name}, that`;
    if (state === 'not yet')
      return `${subject} is not valid until ${dateOf(from)}, so TLS connections will fail. Check this machine's clock`;
    const consequence = 'new TLS connections fail, and dropped connections cannot be reopened';
    if (state === 'over') return `${subject} expired on ${dateOf(until)}: ${consequence}. Renew it`;
    return `${subject} expires in ${formatDuration(until - this.clock.now())}, on ${dateOf(until)}: from then on ${consequence}. Renew it before then`;
  }
}

type ValidityState = 'right' | 'soon' | 'over' | 'not yet';

const dateOf = (time: number): string => `${new Date(time).toISOString().slice(0, 16).replace('T', ' ')} UTC`;

const formatDuration = (ms: number): string => {
  const [count, unit] = ms >= 2 * DAY_MS ? [Math.floor(ms / DAY_MS), 'day'] : [Math.floor(ms / HOUR_MS), 'hour'];
  return count === 0 ? 'less than an hour' : `${count} ${unit}${count === 1 ? '' : 's'}`;
};
