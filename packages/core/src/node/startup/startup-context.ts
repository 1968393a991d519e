import type { WorkerPool } from '../../threads/worker-pool.js';
import type { ContainerScope } from '../../wiring/container-scope.js';
import type { NodeIdentity } from '../../wiring/injection-tokens.js';
import type { ResolvedGroup } from '../../wiring/resolved-group.js';

import type { NodeComponents } from './node-components.js';

/** The inputs from which a node's actors are assembled. It holds no group's container, so a component may keep it. */
export interface StartupContext {
  readonly components: NodeComponents;
  readonly scope: ContainerScope;
  /** For a node that joins by address, this lacks the cluster's initial topology. */
  readonly configuredIdentity: NodeIdentity;
  readonly identity: NodeIdentity;
  readonly groups: readonly ResolvedGroup[];
  readonly threads: WorkerPool | undefined;
}
