export { buildDriver } from '../bench/src/sqlite/build-driver.js';
