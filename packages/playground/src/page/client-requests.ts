import type { Recording } from '../history/recording.js';

/** A client's request to a node, or the reply. */
export interface Client {
  readonly node: string;
  readonly at: number;
  readonly wants?: string;
  /** The reply that the client received. */
  readonly hears?: string;
}

const LINE = /client at (\w+): (wants )?(.*)/;

/** Extracts the clients' requests and replies from the transcript, in order. */
export const clientsIn = (lines: Recording['lines']): readonly Client[] =>
  lines.flatMap(({ at, text }) => {
    const [, node, wants, words = ''] = LINE.exec(text) ?? [];
    return node === undefined ? [] : [{ node, at, ...(wants === undefined ? { hears: words } : { wants: words }) }];
  });

/** Returns the times at which a node's client received a reply. */
export const repliesAt = (node: string, { lines }: Pick<Recording, 'lines'>): readonly number[] =>
  clientsIn(lines).flatMap((client) => (client.node === node && client.hears !== undefined ? client.at : []));

/** Time in ms by which the diagram shows a client's request before the node that receives it acts on it. */
const REQUEST_LEAD_MS = 1;

/** Returns the client requests and replies that have appeared in the diagram by the playback time `time`. */
export const clientEventsUntil = (clients: readonly Client[], time: number): readonly Client[] =>
  clients.filter(({ at, wants }) => at <= time + (wants === undefined ? 0 : REQUEST_LEAD_MS));

/** Returns the latest request or reply of each node's client. */
export const clientsAt = (clients: readonly Client[], time: number): ReadonlyMap<string, Client> =>
  new Map(clientEventsUntil(clients, time).map((client) => [client.node, client]));
