/** Vitest setup file. Seeds the property tests, which would otherwise check other cases in every run. */
import { configureGlobal, readConfigureGlobal } from 'fast-check';
import { FIRST_SEED } from './tier.js';

configureGlobal({ ...readConfigureGlobal(), seed: FIRST_SEED });
