export { startRedis } from './redis-server.js';
export { redisTransports } from './redis-transports.js';
export { webSocketTransports } from './web-socket-transports.js';
