import type { OperatorStatus } from '../../door/status.js';
import type { Place } from '../place.js';
import { EXIT, Problem } from '../problem.js';
import { ask, jsonFrom } from '../request.js';
import { HANGS, IF_IT_STAYS_BUSY } from '../words.js';
import { refuseStrangers } from './apart.js';
import { silentText } from './silent.js';

/** The result of a status request to one address. */
export type Answer =
  | {
      readonly place: Place;
      readonly status: OperatorStatus;
      /** Lower and upper bound in ms on how far the node's clock is ahead of the local clock. The range is due to request latency. */
      readonly clock: { readonly least: number; readonly most: number };
    }
  | { readonly place: Place; readonly problem: Problem };

/** Requests the status from every address. Throws `Problem` if none responds, or if nodes of different clusters do. */
export const look = async (places: readonly Place[], signal?: AbortSignal): Promise<readonly Answer[]> => {
  const answers = await Promise.all(places.map((place) => lookAt(place, signal)));
  const silent = answers.flatMap((answer) => ('problem' in answer ? [answer] : []));
  if (silent.length < answers.length) {
    refuseStrangers(answers);
    return answers;
  }
  const { problem: first } = silent[0] as (typeof silent)[number];
  if (first.exit !== EXIT.nobodyAnswers) throw first;
  const advice = silent.some(({ problem }) => problem.message.endsWith(HANGS))
    ? IF_IT_STAYS_BUSY
    : 'Start the nodes with the part operator(), and name its ports with --at HOST:PORT,HOST:PORT or SYNOD_AT. If one does not start, its own log says why';
  throw new Problem(EXIT.nobodyAnswers, `${silentText(silent).join('; ')}. ${advice}`, first.code);
};

const lookAt = async (place: Place, signal: AbortSignal | undefined): Promise<Answer> => {
  const begun = Date.now();
  try {
    const status = await jsonFrom<OperatorStatus>(place, await ask(place, '/status', signal && { signal }));
    const { time = begun } = status;
    return { place, status, clock: { least: time - Date.now(), most: time - begun } };
  } catch (error) {
    if (error instanceof Problem) return { place, problem: error };
    throw error;
  }
};
