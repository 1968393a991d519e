import { ConfigurationError } from '../errors.js';
import type { TransportCapabilities } from './transport.js';

/**
 * Returns a group's limits, which `fit` derives from the frame size. Throws `ConfigurationError` (`BAD_OPTION`) if a swap to smaller frames
 * would change them: replicas must agree on the limits, and stored commands must still fit.
 */
export const fitLimits = <Limits>(
  { maxFrameBytes, frameBytesBeforeSwap = maxFrameBytes }: TransportCapabilities,
  fit: (maxFrameBytes: number) => Limits,
): Limits => {
  const limits = fit(frameBytesBeforeSwap);
  const keepsLimits = (bytes: number): boolean => {
    try {
      return JSON.stringify(fit(bytes)) === JSON.stringify(limits);
    } catch {
      return false;
    }
  };
  if (frameBytesBeforeSwap === maxFrameBytes || keepsLimits(maxFrameBytes)) return limits;
  let [tooSmall, enough] = [maxFrameBytes, Math.min(frameBytesBeforeSwap, 2 ** 32)];
  while (enough - tooSmall > 1) {
    const middle = Math.floor((tooSmall + enough) / 2);
    if (keepsLimits(middle)) enough = middle;
    else tooSmall = middle;
  }
  throw new ConfigurationError(
    'BAD_OPTION',
    `swapTransport: the new transport carries frames of ${maxFrameBytes} bytes, too small for a group's size limits. Raise its maxFrameBytes, and with NATS the servers' max_payload, to at least ${enough}`,
  );
};
