/** The former names of exports and of their members. They keep released programs working. Only `index.ts` imports this file. */

import { aliasMembers } from '@synod/core/storage';
import { InodeGuard } from './inode-guard.js';

export {
  /** @deprecated Use `DiskSpaceBudget`. */
  DiskSpaceBudget as Room,
  /** @deprecated Use `Manifest`. */
  Manifest as Contents,
  /** @deprecated Use `ManifestLocation`. */
  type ManifestLocation as Place,
} from './log/index.js';

declare module './inode-guard.js' {
  interface InodeGuard {
    /** @deprecated */ renamed: this['trackRename'];
    /** @deprecated */ lose: this['fail'];
    /** @deprecated */ look: this['check'];
    /** @deprecated */ lookAgain: this['checkIfDue'];
  }
}
aliasMembers(InodeGuard, { renamed: 'trackRename', lose: 'fail', look: 'check', lookAgain: 'checkIfDue' });
