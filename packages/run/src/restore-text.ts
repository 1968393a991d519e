import type { SalvageReport } from '@synod/core/consensus';

/**
 * Describes for the operator how complete the data recovered from a backup or data directory is, one fact per line. `source` names where
 * the data came from.
 */
export const completenessText = (
  { next, time, unproven, unconfirmedFastVotes = 0, missing, leftOut, possiblyNewerFiles = [] }: SalvageReport,
  source: string,
): readonly string[] =>
  [
    next === 0
      ? `nothing is in ${source}`
      : `the state after ${next} entries of the log; the last was written at ${new Date(time).toISOString()}, ${ageText(Date.now() - time)} ago`,
    unproven > unconfirmedFastVotes &&
      `${unproven === 1 ? 'the last entry is' : `the last ${unproven} entries are`} in it, but ${source} do not show that a majority had ${unproven === 1 ? 'it' : 'them'}: the client that sent ${unproven === 1 ? 'it' : 'them'} may not have received OK`,
    unconfirmedFastVotes > 0 &&
      `POSSIBLY WRONG: ${unconfirmedFastVotes === 1 ? '1 entry is an unconfirmed fast vote' : `${unconfirmedFastVotes} entries are unconfirmed fast votes`}. Such a vote may have lost to an acknowledged write, which is then missing. If you can still find the directory of another node, use that too`,
    missing > 0 && `MISSING: the next ${missing} entries were acknowledged, and are not in ${source}`,
    leftOut > 0 && `left out: ${leftOut} later entries, because ${source} cannot show whether, or in which order, they were executed`,
    ...possiblyNewerFiles.map(
      ({ label, node }) =>
        `left out: the state machine's files of node ${node}, which may be newer than this state. To use them, restore from ${label} alone. If the machine has its own path, first put them back there`,
    ),
  ].filter((line) => line !== false);

const UNITS = [
  ['day', 86_400_000],
  ['hour', 3_600_000],
  ['minute', 60_000],
  ['second', 1000],
] as const;

const ageText = (age: number): string => {
  const [unit, length] = UNITS.find(([, length]) => age >= length) ?? UNITS[3];
  const count = Math.max(0, Math.floor(age / length));
  return `${count} ${unit}${count === 1 ? '' : 's'}`;
};

/**
 * Describes which acknowledged writes are certain to be in a state restored from backups or directories, and which may be
 * missing.
 */
export const guaranteeText = ({ isQuorum, onlyUntilBackup, outdatedCopies }: SalvageReport, hasOnlyBackups: boolean): readonly string[] => {
  if (!isQuorum) return [PERHAPS_MISSING];
  if (outdatedCopies !== undefined) return [...outdatedCopies.map(outdatedText), MISSING_SINCE_OUTDATED_COPY];
  if (!onlyUntilBackup) return ['Every write acknowledged before the first copy was made is restored; later writes may be missing.'];
  const before = 'Every write acknowledged before the backup started is restored.';
  return hasOnlyBackups ? [`${before} Later writes are not.`] : [before, MISSING_SINCE];
};

const outdatedText = ({ label, node }: { readonly label: string; readonly node: string }): string =>
  `${label} is an outdated copy of node ${node}: another copy shows that the node ran on after it was made.`;

const MISSING_SINCE_OUTDATED_COPY =
  'POSSIBLY MISSING: writes acknowledged since then. The up-to-date directories come from fewer than a majority of the nodes. If you can ' +
  'still find a newer directory, or that of another node, restore from that too.';

const MISSING_SINCE =
  'POSSIBLY MISSING: any or all writes acknowledged since then. The directories come from fewer than a majority of the nodes, and these ' +
  'may not have received those writes. If you can still find the directory of another node, restore from that too.';

const PERHAPS_MISSING =
  'POSSIBLY MISSING: acknowledged writes. The copies come from fewer than a majority of the nodes, not counting nodes that had lost their data.';
