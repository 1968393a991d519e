import { Play, type Update } from '../history/play.js';
import { type Act, type Scenario, scenarioOf } from '../history/scenario.js';
import { STAGES, stageOf } from '../history/stages.js';
import { CHALLENGE_START_MS } from '../rule-challenges/challenge.js';
import { findCounterexample, type SearchResult } from '../rule-challenges/search.js';

/** A request from the page to the worker. `history` identifies the history, so that responses about an earlier one can be discarded. */
export type Request =
  | { readonly ask: 'begin'; readonly history: number; readonly scene: Scenario; readonly until: number }
  | { readonly ask: 'run'; readonly history: number; readonly until: number }
  | { readonly ask: 'act'; readonly history: number; readonly act: Act }
  /** Searches for a counterexample with two chosen values, with the rule `without` removed. */
  | { readonly ask: 'search'; readonly history: number; readonly without: string | undefined };

/** A response from the worker to the page. */
export interface Answer {
  readonly history: number;
  readonly update?: Update;
  /** The result of a counterexample search. */
  readonly found?: { readonly without: string | undefined; readonly way: SearchResult };
  /** The message of an unexpected error. */
  readonly error?: string;
}

/** The part of the worker's global scope that is used here. The page's type declarations would describe it as a window. */
const worker = globalThis as unknown as {
  onmessage: (event: { readonly data: Request }) => void;
  postMessage(answer: Answer): void;
};

let play: Play | undefined;

// The nodes run in this worker, so that they never block the page.
worker.onmessage = ({ data }) => {
  const { history } = data;
  try {
    if (data.ask === 'search') {
      const { without } = data;
      return worker.postMessage({ history, found: { without, way: findCounterexample(without, CHALLENGE_START_MS + 1) } });
    }
    if (data.ask === 'begin') play = new Play(scenarioOf(data.scene, STAGES), stageOf(data.scene.protocol));
    if (play === undefined) return;
    if (data.ask === 'act') play.act(data.act);
    worker.postMessage({ history, update: play.run(data.ask === 'act' ? play.now : data.until) });
  } catch (error) {
    worker.postMessage({ history, error: error instanceof Error ? error.message : String(error) });
  }
};
