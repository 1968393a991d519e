import type { Commit, HistoryChange } from '../../../../packages/durable-actors/dist/store/commands.js';
import { decodeEntry } from '../../../../packages/durable-actors/dist/store/history-entry.js';
import type { RoomEntry } from './room.js';

/** A history from its first append until the deletion of its actor. */
export interface CommittedHistory {
  /** The stamps of all its entries, including the trimmed ones. */
  readonly stamps: string[];
  first: number;
  isDeleted: boolean;
}

export const entriesOf = ({ entries }: HistoryChange): RoomEntry[] => entries.map((stored) => decodeEntry(stored) as RoomEntry);

/** The histories of all rooms according to the log. */
export class CommittedHistories {
  readonly #byActor = new Map<string, Map<string, CommittedHistory[]>>();

  /** Returns the histories that have had this name, oldest first. */
  allOf(actor: string, name: string): readonly CommittedHistory[] {
    return this.#byActor.get(actor)?.get(name) ?? [];
  }

  currentOf(actor: string, name: string): CommittedHistory | undefined {
    return this.allOf(actor, name).find(({ isDeleted }) => !isDeleted);
  }

  onCommit({ actor, deletes, histories = [] }: Commit): void {
    const byName = this.#byActor.getOrInsertComputed(actor, () => new Map<string, CommittedHistory[]>());
    if (deletes) for (const history of [...byName.values()].flat()) history.isDeleted = true;
    for (const change of histories) {
      let history = this.currentOf(actor, change.name);
      if (history === undefined) {
        history = { stamps: [], first: 0, isDeleted: false };
        byName.set(change.name, [...this.allOf(actor, change.name), history]);
      }
      history.stamps.push(...entriesOf(change).map(({ stamp }) => stamp));
      history.first = change.first;
    }
  }
}
