export { isPlainObject } from '@synod/core/internal';
