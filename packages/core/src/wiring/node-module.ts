import type { ContainerModule } from 'inversify';

/**
 * A component of a node: its transport, its storage, a group, or any other dependency. `startNode` takes parts in any order. Each part is
 * an Inversify module, and your own modules are valid parts.
 */
export interface Part extends ContainerModule {}
