/** The former names of exports and of their members. They keep released programs working. Only `index.ts` imports this file. */

import { aliasMembers } from '@synod/core/storage';
import { DiskSpaceBudget } from './disk-space-budget.js';
import { Manifest } from './manifest.js';

export {
  /** @deprecated Use `DiskSpaceBudget`. */
  DiskSpaceBudget as Room,
} from './disk-space-budget.js';
export {
  /** @deprecated Use `Manifest`. */
  Manifest as Contents,
  /** @deprecated Use `ManifestLocation`. */
  type ManifestLocation as Place,
} from './manifest.js';

declare module './disk-space-budget.js' {
  interface DiskSpaceBudget<L> {
    /** @deprecated */ until: this['waitForAppendSpace'];
    /** @deprecated */ segment: this['allocateSegment'];
    /** @deprecated */ found: this['recordCheckpointSize'];
    /** @deprecated */ goesOn: this['mayWrite'];
  }
}
aliasMembers(DiskSpaceBudget, {
  until: 'waitForAppendSpace',
  segment: 'allocateSegment',
  found: 'recordCheckpointSize',
  goesOn: 'mayWrite',
});

declare module './manifest.js' {
  interface Manifest<Facts> {
    /** @deprecated */ settle: this['saveBothCopies'];
    /** @deprecated */ begin: this['enableWrites'];
  }
}
aliasMembers(Manifest, { settle: 'saveBothCopies', begin: 'enableWrites' });
