export { type Environment, secretIn } from '@synod/core/text';
