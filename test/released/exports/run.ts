export {
  type ClientSettings,
  type ConnectOptions,
  connect,
  type NodeSettings,
  type RunNodeOptions,
  runNode,
  type Served,
} from '@synod/run';
