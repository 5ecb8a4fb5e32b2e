import type { EventBus, PostgresUnitOfWork } from '@ordermill/eventing/event-sourcing';
import { orderModule } from '@ordermill/order-core';
import { PaymentGateway } from '@ordermill/payment-core';
import { extendService, readEnvironment, type Token } from '@ordermill/service-kit';
import { wireService } from '@ordermill/service-kit/internal';
import { VoucherPolicy } from '@ordermill/voucher-core';
import { expect } from 'chai';

describe('A port that is bound in the wrong service', () => {
  const bindInOrders = (port: Token<object>) => () => {
    const module = extendService(orderModule, { wire: ({ value }) => value(port, {}) });
    wireService(module, readEnvironment({}, module.settings), {} as PostgresUnitOfWork, {} as EventBus);
  };

  it('stops the start, and names the right service', () => {
    expect(bindInOrders(VoucherPolicy)).to.throw('Bind it in an extension of the voucher service');
    expect(bindInOrders(PaymentGateway)).to.throw('Bind it in an extension of the payment service');
  });
});
