import type { Act } from '../history/scenario.js';

/** A user action (`Act`) without its time. */
export type UntimedAct = Act extends infer Each ? (Each extends Act ? Omit<Each, 'at'> : never) : never;
