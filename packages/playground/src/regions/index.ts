export { type Choice, type Counters, groupOf } from './counter-group.js';
export { Cluster, evenly, ONE_WAY, quantile } from './simulated-cluster.js';
