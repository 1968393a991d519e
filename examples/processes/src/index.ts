/**
 * Helpers for the examples that run several processes. They are not part of Synod's API.
 *
 * - `Stage` and `Child` run programs as child processes that can be suspended, killed and restarted. No process outlives the example.
 * - `freePlaces` finds free ports.
 * - `serve` runs in a child process. It starts the node, and reports to the parent when the node is running and when it becomes the leader.
 */
export { Child, type Word } from './child.ts';
export { freePlaces, type Places } from './free-places.ts';
export { Leadership } from './leadership.ts';
export { type NodeWords, serve } from './serve.ts';
export { onStage, type Stage } from './stage.ts';
export { settingsOf, tell } from './words.ts';
