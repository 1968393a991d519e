import type { BoundedModel } from '@synod/core/specification';
import type { Effect, State, Steps } from './commit-specification.js';

/** The bounds of a search. */
interface CommitBounds {
  readonly turns: number;
  readonly loads: number;
}

const indexesOf = <Item>(items: readonly Item[], isWanted: (item: Item, index: number) => boolean): number[] =>
  items.flatMap((item, index) => (isWanted(item, index) ? [index] : []));

const callsWhere = ({ calls }: State, isWanted: (call: State['calls'][number], index: number) => boolean): { call: number }[] =>
  indexesOf(calls, isWanted).map((call) => ({ call }));

const RETRY: Steps['retry'] = { call: 0, isInDoubt: true, keepsId: true, keepsExpiry: true };
/** The permitted retry, and one that breaks each of its rules. */
const RETRIES = [RETRY, { ...RETRY, isInDoubt: false }, { ...RETRY, keepsId: false }, { ...RETRY, keepsExpiry: false }];

/** Bounded model for checking `commitSpecification`. The first call may write, be retried and expire. The others may also delete. */
export const commitModel = (bounds: CommitBounds): BoundedModel<State, Steps> => ({
  tries: {
    // Owners are interchangeable, so the first one loads first. An owner reloads only after it has run a turn.
    load: ({ views, loads, turns }) =>
      loads >= bounds.loads || turns.length >= bounds.turns
        ? []
        : indexesOf(views, (view, owner) =>
            view === undefined ? owner <= loads : turns.some((turn) => turn.view.writer === view.writer),
          ).map((owner) => ({ owner })),
    *run({ views, turns, calls }) {
      if (turns.length >= bounds.turns) return;
      for (const owner of indexesOf(views, (view) => view !== undefined))
        for (const [call, { hasRetried }] of calls.entries())
          for (const isRetry of hasRetried ? [false, true] : [false])
            for (const effect of (call === 0 ? ['none', 'write'] : ['none', 'write', 'delete']) satisfies Effect[])
              yield { owner, call, isRetry, effect };
    },
    commit: ({ turns, log }) =>
      indexesOf(turns, ({ isRetry, effect }, turn) => (isRetry || effect !== 'none') && !log.includes(turn)).map((turn) => ({ turn })),
    reply: ({ turns, calls }) =>
      indexesOf(turns, ({ effect, call }) => effect === 'none' && calls[call]?.answer === undefined).map((turn) => ({ turn })),
    report: (state) => callsWhere(state, ({ recorded, answer }) => recorded !== undefined && answer === undefined),
    retry: ({ calls }) => (calls[0]?.answer === undefined ? RETRIES : []),
    expire: (state) => callsWhere(state, ({ recorded }, call) => call === 0 && recorded !== undefined),
    forget: (state) => callsWhere(state, ({ recorded }, call) => call === 0 && recorded !== undefined),
    purge: ({ record }) => (record?.isTombstone ? [{}] : []),
  },
});
