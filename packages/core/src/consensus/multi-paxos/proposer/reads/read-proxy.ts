import type { Address } from '../../../../actor/address.js';
import type { Effects } from '../../../../actor/effect.js';
import { encodeOutcomes } from '../../../../replication/log/batch-encoding.js';
import { QueryCall } from '../../messages/calls.js';
import { Kind } from '../../messages/kinds.js';
import type { MultiPaxosMessage, ProxyReadRequest, SettleCalls, Settlement } from '../../messages.js';

/** Timeout in ms for a read on behalf of another node. It is short because that node retries soon. */
const PROXIED_READ_TIMEOUT_MS = 1000;
/** No-op callbacks for a call that has no local caller. */
const NOOP_CALLBACKS = { resolve: (): void => {}, reject: (): void => {} };

const keyOf = ({ node }: Address, id: number): string => `${node}:${id}`;

/** A query made on behalf of another node. */
class ProxiedCall extends QueryCall {
  constructor(
    bytes: Uint8Array,
    deadline: number,
    readonly requester: Address,
    readonly id: number,
    readonly index: number,
  ) {
    super(bytes, deadline, NOOP_CALLBACKS, 'linearizable');
  }
}

/**
 * Proxies reads for proposers on other nodes that get no response from the leader. Their queries are handled like those of local clients,
 * and the results are sent back.
 */
export class ReadProxy {
  /** The reads that are in flight, by `keyOf`. */
  readonly #pending = new Set<string>();

  constructor(
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly now: () => number,
    private readonly settleLocal: SettleCalls,
    /** Returns the log index that query results reflect: callers on this node have observed all slots below it. */
    private readonly observedBelow: () => number,
  ) {}

  /** Returns no calls for a copy of a read that is in flight. */
  proxiedCallsOf({ id, queries }: ProxyReadRequest, requester: Address): readonly QueryCall[] {
    const key = keyOf(requester, id);
    if (queries.length === 0 || this.#pending.has(key)) return [];
    this.#pending.add(key);
    const deadline = this.now() + PROXIED_READ_TIMEOUT_MS;
    return queries.map((query, index) => new ProxiedCall(query, deadline, requester, id, index));
  }

  /** Delivers each call's outcome to this node's client or, for a read made on behalf of another node, to that node's proposer. */
  readonly settle: SettleCalls = (calls, settlement) => {
    if (!calls.some((call) => call instanceof ProxiedCall)) return this.settleLocal(calls, settlement);
    this.settleLocal(
      calls.map((call) => (call instanceof ProxiedCall ? undefined : call)),
      settlement,
    );
    // Send the results of proxied queries last to first, as learners do, because older releases would otherwise misread them (see
    // `QueryExecutor`).
    for (let i = calls.length - 1; i >= 0; i--) {
      const call = calls[i];
      if (call instanceof ProxiedCall) this.#answer(call, settlement, i);
    }
  };

  /** Sends a query's result to the remote proposer. Failures are not sent; that node retries or times out. */
  #answer({ requester, id, index: first }: ProxiedCall, settlement: Settlement, i: number): void {
    this.#pending.delete(keyOf(requester, id));
    const outcome = 'outcomes' in settlement ? settlement.outcomes[i] : undefined;
    if (outcome === undefined) return;
    this.effects.send(requester, { kind: Kind.queryResults, id, index: this.observedBelow(), first, outcomes: encodeOutcomes([outcome]) });
  }
}
