/** Exports that only Synod's own packages use. */

export { type AdminResult, type DatabaseAdmin, importRemotely, type JsonSqlValue } from '../admin/database-admin.js';
