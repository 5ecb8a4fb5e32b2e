export type { TestRequest } from './requests.js';
export { findSchemaChanges, type SchemaChanges } from '../project/schema-changes.js';
export { startTestShop, type TestShop, type TestShopOptions } from './test-shop.js';
