/**
 * Deprecated: `@synod/playground/broken` is the former import path of `@synod/playground/rule-challenges`. It re-exports that module under
 * the former names, so that existing programs keep working.
 */

