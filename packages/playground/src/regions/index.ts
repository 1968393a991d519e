export { type Choice, type Counters, groupOf } from './counter-group.js';
export { evenly, ONE_WAY, RegionCluster } from './region-cluster.js';
