import { type Integer, parseInteger } from '../integers.js';
import type { Keyspace } from '../keyspace.js';
import { Failure, type Reply, SYNTAX_ERROR, type Words } from '../reply.js';
import type { PendingEntry } from './consumer-group.js';
import { asCounter, plus } from './counter-arithmetic.js';
import { changeGroup, noKeyOrGroup } from './group-commands.js';
import { BAD_ID, FIRST_ID, idText, isBefore, parseBound, parseId, type StreamId } from './ids.js';
import { entryReply, firstOf } from './replies.js';
import { Stream } from './stream.js';

interface Claim {
  /** The time to record as the last delivery of each claimed entry, in ms on the replicated clock. */
  readonly at: number;
  /** The delivery count to record; undefined to increment the current one. */
  readonly deliveries: Integer | undefined;
  /** True if an entry that is not pending may be claimed too (FORCE). */
  readonly force: boolean;
  /** True to return only ids, without counting a delivery (JUSTID). */
  readonly idsOnly: boolean;
  readonly last: StreamId;
}

const badNumber = (what: string, command: string): Failure => new Failure(`ERR Invalid ${what} argument for ${command}`);

/** Parses the options after the ids: `[IDLE ms] [TIME ms] [RETRYCOUNT n] [FORCE] [JUSTID] [LASTID id]`. */
const parseClaim = (words: Words, now: number): Claim | Failure => {
  let claim: Claim = { at: now, deliveries: undefined, force: false, idsOnly: false, last: FIRST_ID };
  for (let i = 0; i < words.length; i++) {
    const option = words[i]!.toUpperCase();
    if (option === 'FORCE') claim = { ...claim, force: true };
    else if (option === 'JUSTID') claim = { ...claim, idsOnly: true };
    else if (!/^(IDLE|TIME|RETRYCOUNT|LASTID)$/.test(option) || i + 1 === words.length)
      return new Failure(`ERR Unrecognized XCLAIM option '${words[i]!.slice(0, 128)}'`);
    else if (option === 'LASTID') {
      const last = parseId(words[++i]!);
      if (last === undefined) return BAD_ID;
      claim = { ...claim, last };
    } else {
      const number = parseInteger(words[++i]!);
      if (number === undefined) return badNumber(`${option} option`, 'XCLAIM');
      if (option === 'RETRYCOUNT') claim = { ...claim, deliveries: number < 0 ? undefined : asCounter(number) };
      else {
        const at = option === 'IDLE' ? now - Number(number) : Number(number);
        claim = { ...claim, at: at < 0 || at > now ? now : at };
      }
    }
  }
  return claim;
};

const claimedEntry = (
  pending: PendingEntry | undefined,
  id: StreamId,
  consumer: string,
  { at, deliveries, idsOnly }: Claim,
): PendingEntry => ({
  ...{ id, consumer, at },
  deliveries: deliveries ?? plus(pending?.deliveries ?? 0, idsOnly ? 0 : 1),
});

/** `XCLAIM key group consumer ms id … [options]`. Claims pending entries that have been idle for at least `ms`. */
export const xclaim = (keys: Keyspace, [key, name, consumer, minIdleText, ...words]: Words): Reply => {
  if (keys.collection(Stream, key!)?.group(name!) === undefined) return noKeyOrGroup(key!, name!);
  const minIdleMs = parseInteger(minIdleText!);
  if (minIdleMs === undefined) return badNumber('min-idle-time', 'XCLAIM');
  const options = words.findIndex((word) => parseId(word) === undefined);
  const ids = words.slice(0, options < 0 ? words.length : options).map((word) => parseId(word)!);
  const claim = parseClaim(words.slice(ids.length), keys.time);
  if (claim instanceof Failure) return claim;
  return changeGroup(keys, key!, name!, (group, stream) => {
    if (isBefore(group.last, claim.last)) group.last = claim.last;
    group.touchConsumer(consumer!, keys.time);
    return ids.flatMap((id) => {
      const [pending, entry] = [group.find(id), stream.find(id)];
      if (entry === undefined) group.removePending(id);
      const isClaimable = pending === undefined ? claim.force : keys.time - pending.at >= minIdleMs;
      if (entry === undefined || !isClaimable) return [];
      group.assignPending(claimedEntry(pending, id, consumer!, claim), keys.time);
      return [claim.idsOnly ? idText(id) : entryReply(entry)];
    });
  });
};

/** Max pending entries that XAUTOCLAIM examines per entry of its COUNT. */
const AUTOCLAIM_ATTEMPTS_PER_ENTRY = 10;

/**
 * `XAUTOCLAIM key group consumer ms start [COUNT n] [JUSTID]`. Returns the next cursor, the claimed entries, and the ids of pending entries
 * that were deleted from the stream.
 */
export const xautoclaim = (keys: Keyspace, [key, name, consumer, minIdleText, start, ...words]: Words): Reply => {
  const minIdleMs = parseInteger(minIdleText!);
  if (minIdleMs === undefined) return badNumber('min-idle-time', 'XAUTOCLAIM');
  const from = parseBound(start!, 'first');
  if (from instanceof Failure) return from;
  let [limit, idsOnly] = [100, false];
  for (let i = 0; i < words.length; i++) {
    if (/^JUSTID$/i.test(words[i]!)) idsOnly = true;
    else if (/^COUNT$/i.test(words[i]!) && i + 1 < words.length) {
      const count = parseInteger(words[++i]!);
      if (count === undefined || count < 1 || count > 2 ** 59) return new Failure('ERR COUNT must be > 0');
      limit = Number(count);
    } else return SYNTAX_ERROR;
  }
  if (keys.collection(Stream, key!)?.group(name!) === undefined) return noKeyOrGroup(key!, name!);
  const claim: Claim = { at: keys.time, deliveries: undefined, force: false, idsOnly, last: FIRST_ID };
  return changeGroup(keys, key!, name!, (group, stream) => {
    group.touchConsumer(consumer!, keys.time);
    const [claimed, deletedIds]: [Reply[], Reply[]] = [[], []];
    let examined = 0;
    // Collect one extra entry, as the cursor for the next call.
    const found = firstOf(group.pending(from), limit * AUTOCLAIM_ATTEMPTS_PER_ENTRY + 1);
    for (const pending of found) {
      if (claimed.length + deletedIds.length >= limit || examined >= limit * AUTOCLAIM_ATTEMPTS_PER_ENTRY) break;
      examined++;
      const entry = stream.find(pending.id);
      if (entry === undefined) {
        group.removePending(pending.id);
        deletedIds.push(idText(pending.id));
      } else if (keys.time - pending.at >= minIdleMs) {
        group.assignPending(claimedEntry(pending, pending.id, consumer!, claim), keys.time);
        claimed.push(idsOnly ? idText(pending.id) : entryReply(entry));
      }
    }
    return [idText(found[examined]?.id ?? FIRST_ID), claimed, deletedIds];
  });
};
