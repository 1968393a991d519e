import { STAGES, stageOf } from '../history/protocol-adapters.js';
import { type Scenario, scenarioOf } from '../history/scenario.js';
import { ScenarioRunner, type Update } from '../history/scenario-runner.js';
import type { SearchResult } from '../rule-challenges/counterexample-search.js';

/**
 * A request from the page to the simulation worker. `history` identifies the simulation run, so that responses about an earlier run can be
 * discarded.
 */
export type Request =
  | { readonly ask: 'begin'; readonly history: number; readonly scene: Scenario; readonly until: number }
  | { readonly ask: 'run'; readonly history: number; readonly until: number }
  /** Asks the worker to search for steps that get two different values chosen when the Paxos rule named `without` is removed. */
  | { readonly ask: 'search'; readonly history: number; readonly without: string | undefined };

export interface Answer {
  readonly history: number;
  readonly update?: Update;
  readonly found?: { readonly without: string | undefined; readonly way: SearchResult };
  /** The message of an unexpected error that the worker caught while it handled the page's request. */
  readonly error?: string;
}

const send = (answer: Answer): void => postMessage(answer);

/** Runs the nodes in this worker, so that they never block the page. Only the worker of the rule challenges has `search`. */
export const serveRequests = (search?: (without: string | undefined) => SearchResult): void => {
  let play: ScenarioRunner | undefined;
  self.onmessage = ({ data }: MessageEvent<Request>) => {
    const { history } = data;
    try {
      if (data.ask === 'search') {
        const { without } = data;
        return send({ history, ...(search && { found: { without, way: search(without) } }) });
      }
      if (data.ask === 'begin') play = new ScenarioRunner(scenarioOf(data.scene, STAGES), stageOf(data.scene.protocol));
      if (play === undefined) return;
      send({ history, update: play.run(data.until) });
    } catch (error) {
      send({ history, error: error instanceof Error ? error.message : String(error) });
    }
  };
};
