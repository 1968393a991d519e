export { startRedis } from './redis-server.ts';
export { redisTransports } from './redis-transports.ts';
export { webSocketTransports } from './web-socket-transports.ts';
