import { Vouchers1764000300000 } from './1764000300000-vouchers.js';
import { LockedVouchers1764000300001 } from './1764000300001-locked-vouchers.js';
import { KnownOrders1764000300002 } from './1764000300002-known-orders.js';
import { VouchersOfEveryone1764000300003 } from './1764000300003-vouchers-of-everyone.js';

export const migrations = [
  Vouchers1764000300000,
  LockedVouchers1764000300001,
  KnownOrders1764000300002,
  VouchersOfEveryone1764000300003,
];
