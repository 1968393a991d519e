/**
 * Preloaded into every Node.js process of a pod. It confines the process's sockets to the pod's loopback address, which also stands for its
 * wildcard address and its localhost, and resolves only the cluster's names. Its servers and the other pods appear to be beyond loopback, as
 * in a real cluster, so that they need credentials.
 */
import dns from 'node:dns';
import { get } from 'node:http';
import { syncBuiltinESMExports } from 'node:module';
import net from 'node:net';
import os from 'node:os';
import { json } from 'node:stream/consumers';

const { dnsSocket, ip, name, namespace, machine } = JSON.parse(process.env.STAND_IN_POD);

const isWildcard = (host) => !host || ['0.0.0.0', '::'].includes(host);
const confined = (host) => (isWildcard(host) || ['::1', '127.0.0.1', 'localhost'].includes(host) ? ip : host);

const resolveName = (host) =>
  new Promise((resolve, reject) => {
    const options = { socketPath: dnsSocket, path: `/${machine}/${namespace}/${host}`, agent: false };
    get(options, (response) => resolve(json(response))).on('error', reject);
  });

dns.promises.lookup = async (host, { all = false } = {}) => {
  const literal = isWildcard(host) ? '0.0.0.0' : confined(host);
  const addresses = net.isIP(literal) ? [literal] : await resolveName(host);
  if (addresses.length === 0) throw Object.assign(new Error(`getaddrinfo ENOTFOUND ${host}`), { code: 'ENOTFOUND', hostname: host });
  const found = addresses.map((each) => ({ address: each, family: 4 }));
  return all ? found : found[0];
};

dns.lookup = (host, options, callback = options) => {
  dns.promises.lookup(host, options).then((found) => (options.all ? callback(null, found) : callback(null, found.address, 4)), callback);
};

const { address, listen } = net.Server.prototype;
net.Server.prototype.listen = function (first, ...rest) {
  const options = typeof first === 'object' ? first : { port: first, host: rest.find((each) => typeof each === 'string') };
  if (options.path || Number.isNaN(Number(options.port))) return listen.call(this, first, ...rest);
  if (isWildcard(options.host)) this.address = () => address.call(this) && { ...address.call(this), address: '0.0.0.0' };
  return listen.call(this, { ...options, host: confined(options.host) }, ...rest.filter((each) => typeof each === 'function'));
};

const { connect } = net.Socket.prototype;
net.Socket.prototype.connect = function (...args) {
  // Node's internal callers pass the normalized arguments as one array.
  const [options, callback] = Array.isArray(args[0]) ? args[0] : net._normalizeArgs(args);
  const target = options.path ? options : { ...options, host: confined(options.host), localAddress: ip };
  return connect.call(this, target, ...(callback ? [callback] : []));
};

// The test's own connections stay local, like those of "kubectl port-forward". Other pods appear in a reserved, unroutable range.
const { _getpeername } = net.Socket.prototype;
net.Socket.prototype._getpeername = function () {
  const peer = _getpeername.call(this);
  return confined(peer.address) === ip ? peer : { ...peer, address: peer.address.replace(/^127\./, '240.') };
};

os.hostname = () => name;
syncBuiltinESMExports();
