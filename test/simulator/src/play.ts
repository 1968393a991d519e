import { closeSync, mkdirSync, openSync, writeFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { type Flight, type HistoryResult, simulate } from '@synod/core/simulation';
import { type TracedEvent, Transcript, traceLine } from '@synod/core/tracing';
import { historyLines } from '../../../packages/core/dist/simulation/linearizability/history-format.js';
import { historyOf } from '../../../packages/core/dist/simulation/operations-to-history.js';
import { subjectOf } from './campaign.js';
import { walk } from './explore/walk.js';
import { recorderOf, saveRecording } from './recorded.js';
import type { Saved } from './saved.js';
import { historyFrom } from './saved-history.js';
import { verdictIn } from './verdict.js';

/** Receives all events of a replay. */
export interface Listener {
  tell(event: TracedEvent): void;
  depart?(flight: Flight): void;
}

/** Replays a saved history with full tracing, and passes each line of its transcript to `write`. */
export const play = (saved: Saved, write: (line: string) => void, listeners: readonly Listener[] = []): HistoryResult => {
  const { phrasebook, ...subject } = subjectOf(saved.protocol, saved.nodes);
  const transcript = new Transcript(write, phrasebook && { phrasebook });
  const listen = (event: TracedEvent): void => {
    transcript.tell(event);
    for (const listener of listeners) listener.tell(event);
  };
  const follow = (flight: Flight): void => {
    for (const listener of listeners) listener.depart?.(flight);
  };
  const run =
    'steps' in saved
      ? walk(subject, saved.seed, saved.steps, undefined, { listen, follow }).result
      : simulate({ ...subject, ...historyFrom(saved) }, listen, follow);
  transcript.end();
  return run;
};

/** The output of `save`. */
export interface SavedPlay {
  /** The last lines of the transcript. */
  readonly last: readonly string[];
  /** The file that the playground opens. */
  readonly recording: string;
}

/**
 * Replays a saved history, and writes its transcript, trace and recording to `directory`. Returns the last `lines` lines of the transcript.
 */
export const save = (saved: Saved, directory: string, lines: number): SavedPlay => {
  mkdirSync(directory, { recursive: true });
  const [trace, transcript] = ['trace.jsonl', 'transcript.txt'].map((name) => openSync(join(directory, name), 'w')) as [number, number];
  const last: string[] = [];
  const write = (line: string): void => {
    writeSync(transcript, `${line}\n`);
    last.push(line);
    if (last.length > lines) last.shift();
  };
  const recorder = recorderOf(saved);
  const run = play(saved, write, [recorder, { tell: (event) => writeSync(trace, `${traceLine(event)}\n`) }]);
  // Restored copies of disks are checked separately.
  if (run.verdict.verdict !== 'passed') writeSync(transcript, `\n${verdictIn(run)}\n`);
  for (const file of [trace, transcript]) closeSync(file);
  writeFileSync(join(directory, 'schedule.json'), `${JSON.stringify(saved, undefined, 2)}\n`);
  writeFileSync(join(directory, 'history.jsonl'), historyLines(historyOf(run.operations)));
  return { last, recording: saveRecording(recorder, run, directory) };
};
