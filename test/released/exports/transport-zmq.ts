export {
  newCurveKeys,
  type ZmqClientOptions,
  type ZmqCurve,
  type ZmqLimits,
  type ZmqListenOptions,
  type ZmqOptions,
  type ZmqServerCurve,
  type ZmqServerOptions,
  type ZmqSockets,
  ZmqTransport,
  zmqTransport,
} from '@synod/transport-zmq';
