import type { View } from '../cluster/view.js';
import { copies } from './copies.js';
import { cutOffFromLeader, fullDisks, withoutLeader } from './deciding.js';
import { differing } from './differing.js';
import { engines } from './engines.js';
import { type Check, type Finding, WEIGHTS } from './finding.js';
import { busy, clocks, elections, programs, slowDisks } from './machines.js';
import { away, behind, cutOff, notRunning, silentPlaces, withoutVote } from './presence.js';
import { quarantined } from './quarantined.js';
import { standingStill } from './still.js';
import { certificates, changes, longLogs, pastCertificates, refusals, warnings } from './told.js';
import { transports } from './transports.js';
import { versions } from './versions.js';

/** All checks of `synod why`. Findings of equal severity are reported in this order. */
const CHECKS: readonly Check[] = [
  quarantined,
  withoutLeader,
  fullDisks,
  differing,
  standingStill,
  copies,
  transports,
  away,
  pastCertificates,
  cutOff,
  cutOffFromLeader,
  notRunning,
  withoutVote,
  certificates,
  slowDisks,
  busy,
  behind,
  elections,
  refusals,
  longLogs,
  warnings,
  changes,
  clocks,
  silentPlaces,
  versions,
  engines,
  programs,
];

/** Runs all checks and returns their findings, most severe first. */
export const findingsOf = (view: View): readonly Finding[] =>
  CHECKS.flatMap((check) => check(view)).sort((a, b) => WEIGHTS.indexOf(a.weight) - WEIGHTS.indexOf(b.weight));

/** True if any finding is more severe than a note. */
export const isWrong = (findings: readonly Finding[]): boolean => findings.some(({ weight }) => weight !== 'note');
