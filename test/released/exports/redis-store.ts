export { type Call, Failure, KeyValueMachine, type Reply, type Request, type Requests, STORE_COMMANDS, Status } from '@synod/redis-store';
