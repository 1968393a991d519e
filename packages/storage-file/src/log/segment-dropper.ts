import type { DiskSpaceBudget } from './disk-space-budget.js';
import { saltOf } from './frame.js';
import { encodeGap } from './gap-marker.js';
import type { Lifecycle } from './lifecycle.js';
import { segmentFiles, writeAtomically } from './log-files.js';
import type { Manifest, ManifestData } from './manifest.js';
import type { Steps } from './observable-coroutines.js';
import type { SealedSegment } from './segment.js';

/**
 * Log truncation: deletes whole segments once checkpoints cover all of their records. Several roles (such as acceptors) share the log, and
 * each keeps only the segments with its own records alive. If an old segment must stay for that reason, the obsolete segments after it are
 * replaced by a gap marker, which records where the log continues.
 */
export class SegmentDropper {
  readonly lifecycle: Lifecycle;
  readonly #covers = new Map<string, number>();
  #dropping = false;

  constructor(
    readonly budget: DiskSpaceBudget,
    readonly manifest: Manifest<ManifestData>,
    readonly generation: string,
    /** The segments that receive no more appends, oldest first. */
    readonly sealed: SealedSegment[],
  ) {
    this.lifecycle = budget.lifecycle;
  }

  /** Records that a durable checkpoint replaces the role's records below position `covers`, and drops obsolete segments. */
  releaseCoveredRecords(role: string, covers: number): void {
    this.#covers.set(role, covers);
    this.#drop();
  }

  /**
   * Registers a log segment that receives no more appends, and deletes all segments whose records checkpoints have replaced. The following
   * segment must already hold a durable frame.
   */
  add(segment: SealedSegment): void {
    this.sealed.push(segment);
    this.#drop();
  }

  #drop(): void {
    if (this.#dropping) return;
    this.#dropping = true;
    // An error here fails the whole storage, and the next call reports it.
    this.lifecycle.run(() => this.#dropRuns()).subscribe({ error: () => {} });
  }

  *#dropRuns(): Steps<void> {
    for (let run = this.#findObsoleteRun(); run && !this.lifecycle.stopReason; run = this.#findObsoleteRun()) {
      const { start, length } = run;
      const dead = this.sealed.slice(start, start + length);
      if (start === 0) yield* this.#dropFront(dead);
      else yield* this.#dropMiddle(dead, this.sealed[start - 1] as SealedSegment);
    }
    this.#dropping = false;
  }

  /**
   * Deletes segments from the start of the log. The manifest is updated first, so that segments left by a crash are not mistaken for a log
   * with a hole.
   */
  *#dropFront(dead: readonly SealedSegment[]): Steps<void> {
    const { next } = dead.at(-1) as SealedSegment;
    const { disk, take } = this.budget;
    const { facts } = this.manifest;
    facts.from = next;
    facts.gaps = facts.gaps.filter(([number]) => number >= next);
    yield* this.manifest.saveBothCopies();
    for (const { number } of dead) {
      yield* take(() => disk.remove(segmentFiles.name(number)));
      // Make each deletion durable before the next, so that a crash leaves no hole in the log.
      yield* take(() => disk.syncDirectory());
    }
    this.sealed.splice(0, dead.length);
  }

  /**
   * Deletes segments from the middle of the log. A gap marker replaces the first one and records where the log continues, so recovery does
   * not expect the others.
   */
  *#dropMiddle(dead: readonly SealedSegment[], before: SealedSegment): Steps<void> {
    const { number } = dead[0] as SealedSegment;
    const { end, next } = dead.at(-1) as SealedSegment;
    const { disk, take } = this.budget;
    const { facts } = this.manifest;
    facts.gaps = [...facts.gaps.filter((gap) => gap[0] < number || gap[0] >= next), [number, next]];
    yield* this.manifest.saveBothCopies();
    const gap = encodeGap({ start: before.end, end, next }, saltOf(this.generation, number));
    yield* writeAtomically(disk, segmentFiles.name(number), gap, take);
    for (const other of dead.slice(1)) yield* take(() => disk.remove(segmentFiles.name(other.number)));
    yield* take(() => disk.syncDirectory());
    this.sealed.splice(this.sealed.indexOf(before) + 1, dead.length, { number, next, lastPositions: new Map(), end, gap: true });
  }

  /**
   * Finds the oldest run of consecutive obsolete segments. A run that is only one gap marker (the stand-in for already deleted segments) is
   * skipped, unless it is at the start of the log.
   */
  #findObsoleteRun(): { start: number; length: number } | undefined {
    const isDead = ({ lastPositions }: SealedSegment): boolean =>
      [...lastPositions].every(([role, last]) => last < (this.#covers.get(role) ?? 0));
    for (let start = 0; start < this.sealed.length; start++) {
      let end = start;
      while (end < this.sealed.length && isDead(this.sealed[end] as SealedSegment)) end++;
      if (end - start > 1 || (end > start && (start === 0 || !(this.sealed[start] as SealedSegment).gap)))
        return { start, length: end - start };
      start = end;
    }
    return undefined;
  }
}
