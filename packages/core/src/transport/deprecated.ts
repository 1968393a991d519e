/** The former names of exports and of their members. They keep released programs working. Only `index.ts` imports this file. */

import { aliasMembers } from '../member-aliases.js';
import { TransportStreams } from './transport-streams.js';

export {
  /** @deprecated Use `alreadyRunningError`. */
  alreadyRunningError as runsAlready,
  /** @deprecated Use `noResponseError`. */
  noResponseError as nobodyAnswers,
} from './address-errors.js';
export {
  /** @deprecated Use `ControlFrames`. */
  ControlFrames as Signals,
} from './control-frames.js';
export {
  /** @deprecated Use `DnsResolver`. */
  DnsResolver as HostNames,
  /** @deprecated Use `describeDnsError`. */
  describeDnsError as whyNoAddress,
} from './dns-resolver.js';
export {
  /** @deprecated Use `DropCounter`. */
  DropCounter as Tally,
} from './drop-counter.js';
export {
  /** @deprecated Use `Lifecycle`. */
  Lifecycle as Lifetime,
} from './lifecycle.js';
export {
  /** @deprecated Use `resolveOptionAlias`. */
  resolveOptionAlias as underOwnName,
} from './option-aliases.js';
export {
  /** @deprecated Use `TransportStreams`. */
  TransportStreams as Outlets,
} from './transport-streams.js';

declare module './transport-streams.js' {
  interface TransportStreams {
    /** @deprecated */ tell: this['reportStatus'];
  }
}
aliasMembers(TransportStreams, { tell: 'reportStatus' });
