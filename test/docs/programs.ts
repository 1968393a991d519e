import { DEPENDENCY_INJECTION_PROGRAMS } from './dependency-injection-programs.js';
import { PAGE_PROGRAMS } from './page-programs.js';
import type { Program } from './program.js';
import { README_PROGRAMS } from './readme-programs.js';

/** By page, its blocks of TypeScript in their order. */
export const PROGRAMS: Readonly<Record<string, readonly Program[]>> = {
  ...PAGE_PROGRAMS,
  ...README_PROGRAMS,
  ...DEPENDENCY_INJECTION_PROGRAMS,
};
