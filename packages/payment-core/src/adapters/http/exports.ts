import { type LedgerEntry, orderNumberOf, type PaymentTotalsQuery } from '@ordermill/contracts';
import type { Table } from '@ordermill/service-kit/internal';
import type { BackOffice } from '../../application/ports/back-office.js';

/** The ledger of a period as a file to download. */
export const ledgerTable = (backOffice: BackOffice, period: PaymentTotalsQuery): Table<LedgerEntry> => ({
  name: period.from === period.to ? `ledger-${period.from}` : `ledger-${period.from}-to-${period.to}`,
  columns: {
    id: ({ id }) => id,
    time: ({ time }) => time,
    day: ({ day }) => day,
    orderId: ({ orderId }) => orderId,
    kind: ({ kind }) => kind,
    amount: ({ amount }) => ({ amount }),
    currency: ({ currency }) => currency,
    gatewayId: ({ gatewayId }) => gatewayId,
    // Without the #, a spreadsheet reads 1234E567 as a number.
    number: ({ orderId }) => `#${orderNumberOf(orderId)}`,
    reference: ({ reference }) => reference,
    orderReference: ({ orderReference }) => orderReference,
    provider: ({ provider }) => provider,
  },
  pages: readPages(backOffice, period),
});

async function* readPages(backOffice: BackOffice, period: PaymentTotalsQuery): AsyncGenerator<readonly LedgerEntry[]> {
  let cursor: string | undefined;
  do {
    const page = await backOffice.ledger({ ...period, limit: 1_000, cursor });
    yield page.data;
    cursor = page.nextCursor ?? undefined;
  } while (cursor !== undefined);
}
