import { Orders1764000100000 } from './1764000100000-orders.js';
import { OrdersOfEveryone1764000100001 } from './1764000100001-orders-of-everyone.js';
import { OrderDetails1764000100002 } from './1764000100002-order-details.js';
import { KeysOfStoredOrders1764000100004, OrderKeys1764000100003 } from './1764000100003-order-keys.js';
import { LostDisputes1764000100005 } from './1764000100005-lost-disputes.js';
import { Parcels1764000100006 } from './1764000100006-parcels.js';
import { OpenReturns1764000100007 } from './1764000100007-open-returns.js';
import { NoSearchIndexes1764000100008 } from './1764000100008-no-search-indexes.js';
import { BillingAddress1764000100009 } from './1764000100009-billing-address.js';
import { RewrittenKeys1764000100010 } from './1764000100010-rewritten-keys.js';
import { BillingAndVoucherKeys1764000100011 } from './1764000100011-billing-and-voucher-keys.js';
import { ErasedReferences1764000100012 } from './1764000100012-erased-references.js';

export const migrations = [
  Orders1764000100000,
  OrdersOfEveryone1764000100001,
  OrderDetails1764000100002,
  OrderKeys1764000100003,
  KeysOfStoredOrders1764000100004,
  LostDisputes1764000100005,
  Parcels1764000100006,
  OpenReturns1764000100007,
  NoSearchIndexes1764000100008,
  BillingAddress1764000100009,
  RewrittenKeys1764000100010,
  BillingAndVoucherKeys1764000100011,
  ErasedReferences1764000100012,
];
