export type { TestRequest } from './requests.js';
export { startTestShop, type TestShop, type TestShopOptions } from './test-shop.js';
