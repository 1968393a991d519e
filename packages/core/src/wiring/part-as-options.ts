import type { ServiceIdentifier } from 'inversify';

/** Token in a group's container: its factory received a part in place of the options, as in `coordination(initialMembers([…]))`. */
export const PART_AS_OPTIONS = Symbol.for('@synod/core/part-as-options') as ServiceIdentifier<true>;
