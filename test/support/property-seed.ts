/** Vitest setup file. Seeds the property tests, which would otherwise check other cases in every run. */
import { configureGlobal } from 'fast-check';
import { FIRST_SEED } from './tier.js';

configureGlobal({ seed: FIRST_SEED });
