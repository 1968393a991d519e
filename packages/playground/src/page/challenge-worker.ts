import { CHALLENGE_START_MS } from '../rule-challenges/challenge-scenario.js';
import { findCounterexample } from '../rule-challenges/counterexample-search.js';
import { serveRequests } from './worker.js';

serveRequests((without) => findCounterexample(without, CHALLENGE_START_MS + 1));
