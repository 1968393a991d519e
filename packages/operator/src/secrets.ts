export { secretIn } from '@synod/core/internal/text';
export type { Environment } from '@synod/core/text';
