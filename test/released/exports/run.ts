export { type NodeSettings, type RunNodeOptions, runNode, type Served } from '@synod/run';
