import type { ClusterSecret, KeyPurpose } from '@synod/core/internal/text';
import { type CurveKeys, type KeyPair, publicKeyOf } from './curve.js';
import { capability } from './load-zeromq.js';
import { refuse } from './option-error.js';
import { toZ85 } from './z85.js';

export const SECRET_MISMATCH_ADVICE = 'set SYNOD_SECRET to the same value on all nodes and clients';

/** Derives two CURVE key pairs from the cluster's secret and from its alternate: one that all members share, and one for all clients. */
export const keysOfSecret = (
  secret: ClusterSecret,
  { isClient, admitsPlaintext }: { isClient: boolean; admitsPlaintext: boolean },
): CurveKeys => {
  if (!capability.curve) refuse('CURVE_MISSING', 'a secret is set, but this build of ZeroMQ does not support CURVE. Install one that does');
  const pairsFor = (purpose: KeyPurpose): readonly KeyPair[] =>
    secret.keys(purpose).map((key) => ({ secretKey: toZ85(key), publicKey: publicKeyOf(key) }));
  const [members, clients] = [pairsFor('zmq-member'), pairsFor('zmq-client')];
  const own = isClient ? clients : members;
  const attempts = own.map(({ secretKey, publicKey }, i) => ({
    curveSecretKey: secretKey,
    curvePublicKey: publicKey,
    curveServerKey: members[i]!.publicKey,
  }));
  return {
    ...own[0]!,
    nodes: new Map(),
    clients: new Set(clients.map(({ publicKey }) => publicKey)),
    // Clearing `curveServer` selects the NULL mechanism, also on a socket that connects.
    fromSecret: { secret, members, admitsPlaintext, attempts: admitsPlaintext ? [...attempts, { curveServer: false }] : attempts },
  };
};
