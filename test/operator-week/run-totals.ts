import { ENDINGS, type Outcome } from './play.js';

/** Counts how often the checks of a run applied, because a history whose checks are excused proves little. */
export class RunTotals {
  histories = 0;
  readonly #counts = new Map<string, number>();

  add({ ending, steps, counts }: Outcome): void {
    this.histories++;
    for (const [name, count] of Object.entries({ [ending]: 1, steps, ...counts }))
      this.#counts.set(name, (this.#counts.get(name) ?? 0) + count);
  }

  count(name: Outcome['ending'] | keyof Outcome['counts'] | 'steps'): number {
    return this.#counts.get(name) ?? 0;
  }

  toString(): string {
    const endings = ENDINGS.map((ending) => `${this.count(ending)} ${ending}`).join(', ');
    const changes = `${this.count('checkedChanges')} of ${this.count('changes')} changes`;
    const backups = `${this.count('checkedBackups')} of ${this.count('backups')} backups`;
    return `${this.histories} histories with ${this.count('steps')} steps: ${endings}. ${changes} and ${backups} were in a healthy cluster`;
  }
}
