import { Button } from '@mantine/core';
import { useDisclosure } from '@mantine/hooks';
import type { OrderResponse, PaymentResponse } from '@ordermill/contracts';
import type { ReactNode } from 'react';
import { useLocation } from 'react-router';
import { type OfferedProvider, useCheckout, useOfferedProviders, usePayByCard } from '../api/payments.js';
import { useSession, useUser } from '../api/session.js';
import { Dialog } from '../components/dialog.js';
import { Icon } from '../components/icons.js';
import { lazyPart } from '../components/lazy-part.js';
import { toast } from '../components/toasts.js';
import { breakdownOf, isZero } from '../format/money.js';
import { awaitsMoney, payButtonText, wouldOvercharge } from '../format/payments.js';
import { orderName } from '../format/words.js';

const CardForm = lazyPart(async () => (await import('./card-form.js')).CardForm);

export interface PaidOrder {
  readonly order: OrderResponse;
  readonly payment: PaymentResponse | undefined;
}

export const PayOrder = ({ order, payment }: PaidOrder): ReactNode => {
  const { id } = useUser();
  const { shop } = useSession();
  // An automatic order has a pending payment only if `PAYMENT_POLICY` is `card`.
  const isPending = payment ? awaitsMoney(order, payment) : order.paymentMode === 'manual';
  // An order whose payment was withdrawn is confirmed already.
  const isOpen = order.status === 'created' || (order.status !== 'cancelled' && payment?.withdrawal !== undefined);
  const awaitsCard = order.userId === id && isOpen && isPending && !wouldOvercharge(order);
  const isHosted = shop?.cardEntry === 'hosted';
  const providers = useOfferedProviders(isHosted && isOpen);
  if (isHosted) return awaitsCard && payment && providers && <PayOnPage orderId={order.id} providers={providers} />;
  return <PayByCard order={order} payment={payment} awaitsCard={awaitsCard} />;
};

interface PayOnPageProps {
  readonly orderId: string;
  readonly providers: readonly OfferedProvider[];
}

const PayOnPage = ({ orderId, providers }: PayOnPageProps): ReactNode => {
  const { mutate, isPending, variables } = useCheckout(orderId);
  const pay = (body: { readonly provider?: string }): void =>
    mutate(body, { onSuccess: ({ url }) => window.location.assign(url), onError: ({ message }) => toast(message) });
  if (providers.length <= 1)
    return (
      <Button leftSection={<Icon name="card" />} loading={isPending} onClick={() => pay({})}>
        {providers[0] ? payButtonText(providers[0].label) : 'Pay now'}
      </Button>
    );
  return providers.map(({ name, label }) => (
    <Button
      key={name}
      leftSection={<Icon name="card" />}
      loading={isPending && variables.provider === name}
      disabled={isPending && variables.provider !== name}
      onClick={() => pay({ provider: name })}
    >
      {payButtonText(label)}
    </Button>
  ));
};

const PayByCard = ({ order, payment, awaitsCard }: PaidOrder & { readonly awaitsCard: boolean }): ReactNode => {
  const { state } = useLocation() as { readonly state: { readonly pay?: boolean } | null };
  const paying = usePayByCard(order.id);
  const [isOpen, { open, close }] = useDisclosure(state?.pay === true && awaitsCard, { onClose: paying.reset });
  const paid = (): void => {
    close();
    toast(`Order ${orderName(order)} is paid.`);
  };
  const { due } = breakdownOf(order, payment);
  const content = (): ReactNode => {
    // The amount is unknown until the voucher is redeemed.
    if (order.voucherCode !== null && !payment)
      return <p role="status">Your voucher is being checked. The card form opens in a moment.</p>;
    if (isZero(due)) return <p>Your voucher covers the whole order. There is nothing to pay.</p>;
    return <CardForm paying={paying} due={due} currency={order.currency} onPaid={paid} />;
  };
  return (
    <>
      {awaitsCard && (
        <Button leftSection={<Icon name="card" />} onClick={open}>
          Pay by card
        </Button>
      )}
      <Dialog opened={isOpen && order.status !== 'cancelled'} onClose={close} title="Pay by card">
        {content()}
      </Dialog>
    </>
  );
};
