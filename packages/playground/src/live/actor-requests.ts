import {
  type ActorReport,
  actorTables,
  type DeadLetterReport,
  messageTable,
  STALE_REPLICA_WARNING,
  type TextTable,
  type TurnReport,
} from '@synod/operator/internal/browser';

const MAX_LISTED_DEAD_LETTERS = 100;
const RESPONSE_TIMEOUT_MS = 15_000;

/** A group of durable actors on the page's own node, and the token that gives access to it. */
export interface ActorAccess {
  readonly group: string;
  readonly token: string;
}

export interface Lookup {
  readonly tables: readonly TextTable[];
  readonly warning: string | undefined;
}

/** Rejects with a message for the operator. */
const request = async <Answer>({ group, token }: ActorAccess, route: string, parameters: object): Promise<Answer> => {
  const response = await fetch(`actors/${route}?${new URLSearchParams({ group, ...parameters })}`, {
    headers: { authorization: `Bearer ${token}` },
    signal: AbortSignal.timeout(RESPONSE_TIMEOUT_MS),
  });
  if (response.status === 401) throw new Error("The token is missing or wrong. Enter the token of this node's operator port.");
  const body = await response.json();
  if (!response.ok) throw new Error(body.error.message);
  return body;
};

export const lookUpActor = async (access: ActorAccess, name: string, key: string): Promise<Lookup> => {
  const actor = await request<ActorReport>(access, 'show', { class: name, key });
  const { turns } = await request<{ readonly turns: readonly TurnReport[] }>(access, 'turns', { class: name, key });
  return { tables: actorTables(actor, turns), warning: actor.isStale ? STALE_REPLICA_WARNING : undefined };
};

export const listDeadLetters = async (access: ActorAccess): Promise<Lookup> => {
  const report = await request<DeadLetterReport>(access, 'dead-letters', { limit: MAX_LISTED_DEAD_LETTERS });
  return { tables: [messageTable('Dead letters', report, report.time)], warning: report.isStale ? STALE_REPLICA_WARNING : undefined };
};
