import type { Specification } from '@synod/core/specification';

/** A message that the actor has sent to itself, or its callback. Requests are numbered from 1 in the order of their sending. */
interface Item {
  readonly kind: 'request' | 'callback';
  readonly request: number;
  /** False while it waits for its next attempt. */
  readonly isDue: boolean;
  /** True for a callback that did not take the place of its request. */
  readonly isAppended?: boolean;
}

/** One actor, and the messages that it sends to itself. Each has a callback. */
export interface State {
  inbox: Item[];
  sent: number;
  /** The requests up to this number precede a deletion, so they get no callback. */
  deletedAfter: number;
  /** The requests up to this number precede a deletion from outside. Only the invariants read this and the next fields. */
  endedAfter: number;
  /** The requests and callbacks that have taken effect, in that order. */
  done: Record<Item['kind'], number[]>;
  /** For each request, the one whose turn has sent it, or 0. */
  parents: number[];
  /** The request whose turn is running. */
  running: number | undefined;
  /** The circumstances of the last step, if it started a request. */
  start: { readonly isEnded: boolean } | undefined;
}

/** The steps that the specification allows, with their arguments. */
export interface Steps {
  /** While a request runs, its turn is the sender. */
  readonly send: Readonly<Record<never, never>>;
  /** Starts the turn of a request, or runs that of a callback. */
  readonly deliver: { readonly index: number };
  readonly endRequest: { readonly isInPlace: boolean };
  /** An attempt fails, or its backoff ends. */
  readonly toggleBackoff: { readonly index: number };
  readonly deleteSelf: { readonly removesRequests: boolean };
  readonly deleteFromOutside: { readonly removesRequests: boolean };
}

const isAscending = (numbers: readonly number[]): boolean => numbers.every((number, i) => i === 0 || number > (numbers[i - 1] as number));

const hasSent = ({ parents, running }: State): boolean => parents.includes(running as number);
const hasAppended = ({ inbox }: State): boolean => inbox.some(({ isAppended }) => isAppended);

const deleteActor = (state: State, removesRequests: boolean): void => {
  state.inbox = removesRequests ? [] : state.inbox.filter(({ kind }) => kind === 'request');
  [state.deletedAfter, state.start] = [state.sent, undefined];
};

/** Specifies the order of an actor's messages to itself and of their callbacks, and which of them a deletion ends. */
export const selfMessageSpecification: Specification<State, Steps> = {
  name: 'self-messages of durable actors',
  begin: () => ({
    inbox: [],
    sent: 0,
    deletedAfter: 0,
    endedAfter: 0,
    done: { request: [], callback: [] },
    parents: [],
    running: undefined,
    start: undefined,
  }),

  actions: {
    send: {
      when: {},
      does: (state) => {
        state.parents.push(state.running ?? 0);
        state.inbox.push(Object.freeze({ kind: 'request', request: ++state.sent, isDue: true }));
      },
    },

    deliver: {
      when: {
        'no earlier one of its kind is waiting': ({ inbox }, { index }) =>
          inbox.findIndex(({ kind }) => kind === inbox[index]?.kind) === index,
        'an appended callback follows the earlier requests': ({ inbox }, { index }) =>
          !inbox[index]?.isAppended || inbox.slice(0, index).every(({ kind }) => kind === 'callback'),
      },
      does: (state, { index }) => {
        const { kind, request } = state.inbox[index] as Item;
        if (kind === 'request') [state.running, state.start] = [request, Object.freeze({ isEnded: request <= state.endedAfter })];
        else state.done.callback.push((state.inbox.splice(index, 1)[0] as Item).request);
      },
    },

    endRequest: {
      when: {
        'the callback is appended if the turn has sent a request': (state, { isInPlace }) => !(isInPlace && hasSent(state)),
        'the callback is appended if another appended one is waiting': (state, { isInPlace }) => !(isInPlace && hasAppended(state)),
        'any other callback takes the place of the request': (state, { isInPlace }) => isInPlace || hasSent(state) || hasAppended(state),
      },
      does: (state, { isInPlace }) => {
        const request = state.running as number;
        const index = state.inbox.findIndex((item) => item.request === request);
        const callback: Item = Object.freeze({ kind: 'callback', request, isDue: true, isAppended: !isInPlace });
        state.inbox.splice(index, 1);
        if (request > state.deletedAfter) state.inbox.splice(isInPlace ? index : state.inbox.length, 0, callback);
        state.done.request.push(request);
        state.running = undefined;
      },
    },

    toggleBackoff: {
      when: {},
      does: (state, { index }) => {
        const item = state.inbox[index] as Item;
        state.inbox[index] = Object.freeze({ ...item, isDue: !item.isDue });
      },
    },

    deleteSelf: {
      when: { 'the self-messages remain': (_, { removesRequests }) => !removesRequests },
      does: (state, { removesRequests }) => deleteActor(state, removesRequests),
    },

    deleteFromOutside: {
      when: { 'the self-messages are removed': (_, { removesRequests }) => removesRequests },
      does: (state, { removesRequests }) => {
        deleteActor(state, removesRequests);
        state.endedAfter = state.sent;
      },
    },
  },

  invariants: {
    'requests take effect in order, and so do callbacks': ({ done }) => isAscending(done.request) && isAscending(done.callback),
    'a callback follows the requests that its turn has sent': ({ parents, done }) =>
      parents.every((parent, i) => !done.callback.includes(parent) || done.request.includes(i + 1)),
    'no callback is behind a later request, unless a request has sent one': ({ inbox, parents }) =>
      parents.some((parent) => parent > 0) || isAscending(inbox.map(({ request }) => request)),
    'no request starts after a deletion from outside': ({ start }) => !start?.isEnded,
    'only a deletion from outside drops a request': ({ inbox, sent, endedAfter, done }) =>
      [...done.request, ...inbox.flatMap(({ kind, request }) => (kind === 'request' ? [request] : []))].filter((each) => each > endedAfter)
        .length ===
      sent - endedAfter,
  },
};
