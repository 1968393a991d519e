import { mkdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { gzipSync } from 'node:zlib';
import { colocated } from '@synod/core';
import { type Cell, type ProtocolAdapter, type Reading, slotsIn } from '@synod/core/internal/simulation';
import type { HistoryResult, Subject } from '@synod/core/simulation';
import type { TracedEvent } from '@synod/core/tracing';
import { epaxosStage } from '@synod/epaxos/internal/simulation';
import { Recorder } from '@synod/playground/saved';
import { speculativePaxosStage } from '@synod/speculative-paxos/internal/simulation';
import { registerStage } from '../../../packages/core/dist/simulation/playground-adapters/register.js';
import { synodStage } from '../../../packages/core/dist/simulation/playground-adapters/synod.js';
import { subjectOf } from './campaign.js';
import type { Saved } from './saved.js';

/** The name of the file that the playground opens. */
export const RECORDING = 'playground.json.gz';

/** The playground adapters. Violations refer to instances by number, so the cells are labelled with these numbers. */
const readingOf = (protocol: string, { topology, phrasebook = {} }: Subject<unknown>): Reading & Partial<Pick<ProtocolAdapter, 'idle'>> => {
  const own = [epaxosStage, speculativePaxosStage].find(({ name }) => protocol.startsWith(name));
  const reading = own?.among?.(topology.nodes);
  if (own !== undefined && reading !== undefined) {
    const cellsIn = (event: TracedEvent): readonly Cell[] =>
      reading.cellsIn(event).map(({ at, text }) => ({ at: 'instance' in event ? String(event.instance) : at, text }));
    return { ...reading, phrasebook, cellsIn, ...(own.idle !== undefined && { idle: own.idle }) };
  }
  if (protocol.includes('synod')) return { phrasebook, cellsIn: synodStage.cellsIn };
  return { phrasebook, cellsIn: (event) => [...slotsIn(event), ...registerStage.cellsIn(event)] };
};

/** Returns a recorder of a replayed history for the playground. `most` is passed to `Recorder`. */
export const recorderOf = ({ protocol, nodes, seed }: Saved, most?: number): Recorder => {
  const subject = subjectOf(protocol, nodes);
  const { topology, newcomers = [], clientNodes = [] } = subject;
  const roles = Object.fromEntries([
    ...topology.nodes.map((node) => [node, topology.roles(node)] as const),
    ...newcomers.map((node) => [node, colocated([node]).roles(node)] as const),
    ...clientNodes.map((node) => [node, ['client']] as const),
  ]);
  const about = { protocol, seed, roles, nodes: Object.keys(roles) };
  const standings = new Map([...newcomers.map((node) => [node, 'joins'] as const), ...clientNodes.map((node) => [node, 'asks'] as const)]);
  return new Recorder(about, standings, readingOf(protocol, subject), most);
};

/** Returns the path of the file. */
export const saveRecording = (recorder: Recorder, { verdict, time }: HistoryResult, directory: string): string => {
  const wrong = verdict.verdict === 'violated' ? verdict.what : verdict.verdict === 'undecided' ? `undecided: ${verdict.why}` : undefined;
  const file = join(directory, RECORDING);
  mkdirSync(directory, { recursive: true });
  writeFileSync(file, gzipSync(JSON.stringify(recorder.end(time, wrong))));
  return file;
};

/** Returns the instructions for opening a recording. */
export const lookAt = (recording: string): string => `look at it: npm run playground, and drop ${resolve(recording)} on the page`;
