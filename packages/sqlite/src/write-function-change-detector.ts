import { readFileSync } from 'node:fs';
import type { ProgramCheck } from '@synod/core';
import { digestText } from '@synod/core/consensus';
import type { DatabaseDefinition } from './call-types.js';
import { laterAddedName } from './missing-schema-names.js';

/** The digest of each write function's source text, by version and name. */
type Digests = Readonly<Record<string, number>>;

interface Refusal {
  readonly version: number;
  readonly name: string;
  readonly error: unknown;
}

const messageOf = ({ error }: Refusal): string | undefined => (error as Error | undefined)?.message;

const readDigests = (path: string | undefined): Digests | undefined => {
  try {
    return path === undefined ? undefined : (JSON.parse(readFileSync(path, 'utf8')) as Digests);
  } catch {
    // The file with the write functions' digests is missing or unreadable. Only older releases write it, and they leave none after a clean
    // shutdown or a crash before the first call.
    return undefined;
  }
};

/**
 * Detects write functions whose code was changed between a crash and the restart. The last calls before a crash may have been acknowledged
 * without a stored digest against which to check their replay. If changed code refused them on most nodes, their rows would be lost
 * silently, so the node stops instead. A change in a helper function is invisible, so every other such refusal is logged.
 */
export class ChangedWriteDetector implements ProgramCheck {
  readonly fingerprint: string;
  readonly #digests: Digests;
  /** The write function calls that failed in one log slot (`#slot`), kept to check whether a code change caused the failure. */
  #refusals: Refusal[] = [];
  #slot = -1;
  /** Write functions that were already logged for failing in a replay whose original outcome cannot be verified. */
  readonly #warned = new Set<string>();

  /** `legacyPath` is the file in which releases up to commit baf7f6f7 stored the digests of the write functions. */
  constructor(
    private readonly definitions: readonly DatabaseDefinition[],
    private readonly warn: (message: string) => void,
    private readonly legacyPath?: string,
  ) {
    this.#digests = Object.fromEntries(
      definitions.flatMap(({ version, write }) =>
        Object.entries(write).map(([name, run]) => [`${version} ${name}`, digestText(String(run))]),
      ),
    );
    this.fingerprint = JSON.stringify({ ...this.#digests, versions: definitions.length });
  }

  refused(refusal: Refusal, slot: number): void {
    if (slot !== this.#slot) this.#refusals = [];
    this.#slot = slot;
    this.#refusals.push(refusal);
  }

  doubt(slot: number, stored: string | undefined): string | undefined {
    if (slot !== this.#slot) return undefined;
    const previous = stored === undefined ? (readDigests(this.legacyPath) ?? this.#digests) : (JSON.parse(stored) as Digests);
    // Find a refused call whose function has changed: either its source text differs, or it uses a table or column that only a later
    // migration adds, as happens when versions share a table definition.
    const refusal = this.#refusals.find(
      ({ version, name, error }) =>
        previous[`${version} ${name}`] !== this.#digests[`${version} ${name}`] ||
        (stored !== this.fingerprint && laterAddedName(error, this.definitions, version)),
    );
    if (refusal !== undefined)
      return `write.${refusal.name} has changed since this node crashed, and now refuses a call in slot ${slot} that may have been acknowledged (${messageOf(refusal)})`;
    for (const unverified of this.#refusals) this.#warnOnce(unverified);
    return undefined;
  }

  #warnOnce(refusal: Refusal): void {
    if (this.#warned.has(refusal.name)) return;
    this.#warned.add(refusal.name);
    this.warn(
      `write.${refusal.name} refused a call from just before a crash, in slot ${this.#slot} (${messageOf(refusal)}). Its original result was not recorded. If code that the function uses has changed since the crash, the previous program may have acknowledged the call, and its rows are missing: repeat it. Otherwise ignore this warning`,
    );
  }
}
