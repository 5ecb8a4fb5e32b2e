import { Payments1764000200000 } from './1764000200000-payments.js';
import { SimulatedGateway1764000200001 } from './1764000200001-simulated-gateway.js';
import { CheckoutsAndDisputes1764000200002 } from './1764000200002-checkouts-and-disputes.js';
import { BackOffice1764000200003 } from './1764000200003-back-office.js';
import { Ledger1764000200004 } from './1764000200004-ledger.js';
import { Corrections1764000200005 } from './1764000200005-corrections.js';
import { Withdrawals1764000200006 } from './1764000200006-withdrawals.js';
import { EarlierPayments1764000200007 } from './1764000200007-earlier-payments.js';
import { SlowPayments1764000200010 } from './1764000200010-slow-payments.js';
import { Imbalances1764000200008 } from './1764000200008-imbalances.js';
import { GatewayMode1764000200011 } from './1764000200011-gateway-mode.js';
import { ErasedReferences1764000200012 } from './1764000200012-erased-references.js';

export const migrations = [
  Payments1764000200000,
  SimulatedGateway1764000200001,
  CheckoutsAndDisputes1764000200002,
  BackOffice1764000200003,
  Ledger1764000200004,
  Corrections1764000200005,
  Withdrawals1764000200006,
  EarlierPayments1764000200007,
  SlowPayments1764000200010,
  Imbalances1764000200008,
  GatewayMode1764000200011,
  ErasedReferences1764000200012,
];
