import { Button, Menu } from '@mantine/core';
import { type ReactNode, type RefCallback, useRef } from 'react';
import { useNavigate } from 'react-router';
import { useIsAdmin, useSession } from '../../api/session.js';
import { Icon } from '../../components/icons.js';
import { useIsNarrow } from '../../components/page.js';
import { CancelOrder } from '../cancel-order.js';
import type { PaidOrder } from '../payment-actions.js';
import { type Action, chooseActions, firstManualRefund, firstOpenReturn, isReadyToSend } from './action-choice.js';
import { CancelItems } from './cancel-items.js';
import { DeliverOrder, EditTracking, HoldOrder, ReleaseOrder, SendOrder, SkipApprovals } from './fulfilment-actions.js';
import { RecordPayment, RecordRefund, RecordRepayment, RefundOrder, WithdrawPayment } from './money-actions.js';
import { PrintSlips } from './packing-slips.js';
import { PaymentLink } from './payment-link.js';
import { OpenReturn, ReceiveReturn } from './return-actions.js';
import { replacementFormOf } from './send-again.js';
import { RecordSurplus } from './surplus-actions.js';

const labels: Readonly<Record<Action, string>> = {
  send: 'Mark as sent…',
  printSlip: 'Print slip',
  deliver: 'Mark as delivered…',
  editTracking: 'Edit tracking…',
  sendAgain: 'Send again…',
  release: 'Release…',
  hold: 'Hold…',
  skipApprovals: 'Skip approvals…',
  openReturn: 'Open return…',
  receiveReturn: 'Receive return…',
  recordPayment: 'Record bank transfer…',
  recordLatePayment: 'Record late transfer…',
  recordRepayment: 'Record new payment…',
  paymentLink: 'Get payment link…',
  refund: 'Refund…',
  recordRefund: 'Record refund as paid…',
  recordSurplus: 'Record money not due…',
  withdrawPayment: 'Withdraw payment…',
  cancelItems: 'Cancel items…',
  cancel: 'Cancel order…',
};

/** The next step of an order as a button, and a menu with everything else that the reader can do. */
export const OrderActions = ({ order, payment }: PaidOrder): ReactNode => {
  const isAdmin = useIsAdmin();
  const sendsParcels = useSession().shop?.fulfilment === 'manual';
  const { main, more } = chooseActions({ order, payment, isAdmin, sendsParcels });
  const isNarrow = useIsNarrow();
  const navigate = useNavigate();
  const menuButton = useRef<HTMLButtonElement>(null);
  const openers = useRef(new Map<Action, (() => void) | null>());
  const openerOf: DialogsProps['openerOf'] = (action) => (open) => void openers.current.set(action, open);
  const start = (action: Action): void => {
    if (action === 'sendAgain') void navigate(replacementFormOf(order));
    else openers.current.get(action)?.();
  };
  const startFromMenu = (action: Action): void => {
    // A dialog returns the focus to where it was, and the items of the menu are gone by then.
    menuButton.current?.focus();
    start(action);
  };
  return (
    <>
      {main && <Button onClick={() => start(main)}>{labels[main]}</Button>}
      {more.length > 0 && (
        <Menu position="bottom-end" shadow="md" withinPortal={false} withInitialFocusPlaceholder={false}>
          <Menu.Target>
            <Button
              ref={menuButton}
              aria-label="More actions"
              variant="default"
              px="sm"
              rightSection={<Icon name="down" size={16} />}
            >
              {isNarrow ? 'More' : 'More actions'}
            </Button>
          </Menu.Target>
          <Menu.Dropdown>
            {more.map((action) => (
              <Menu.Item key={action} onClick={() => startFromMenu(action)}>
                {labels[action]}
              </Menu.Item>
            ))}
          </Menu.Dropdown>
        </Menu>
      )}
      <Dialogs order={order} payment={payment} openerOf={openerOf} />
    </>
  );
};

interface DialogsProps extends PaidOrder {
  readonly openerOf: (action: Action) => RefCallback<() => void>;
}

/** They do not depend on what is offered, so that an open dialog stays when the order changes, and can explain a refusal. */
const Dialogs = ({ order, payment, openerOf }: DialogsProps): ReactNode => {
  const announced = firstOpenReturn(order);
  const refund = firstManualRefund(payment);
  const paymentAction = order.status === 'cancelled' ? 'recordLatePayment' : 'recordPayment';
  return (
    <>
      <SendOrder order={order} opener={openerOf('send')} />
      {isReadyToSend(order) && <PrintSlips orders={[order]} opener={openerOf('printSlip')} />}
      <DeliverOrder order={order} opener={openerOf('deliver')} />
      <EditTracking order={order} opener={openerOf('editTracking')} />
      <ReleaseOrder order={order} opener={openerOf('release')} />
      <HoldOrder order={order} opener={openerOf('hold')} />
      <SkipApprovals order={order} opener={openerOf('skipApprovals')} />
      <OpenReturn order={order} opener={openerOf('openReturn')} />
      {announced && (
        <ReceiveReturn
          key={announced.number}
          order={order}
          payment={payment}
          announced={announced}
          opener={openerOf('receiveReturn')}
        />
      )}
      {payment && (
        <>
          <RecordPayment order={order} payment={payment} opener={openerOf(paymentAction)} />
          <RecordRepayment order={order} payment={payment} opener={openerOf('recordRepayment')} />
          <PaymentLink order={order} opener={openerOf('paymentLink')} />
          <WithdrawPayment order={order} payment={payment} opener={openerOf('withdrawPayment')} />
          <RefundOrder order={order} payment={payment} opener={openerOf('refund')} />
          <RecordSurplus order={order} payment={payment} opener={openerOf('recordSurplus')} />
        </>
      )}
      {refund && <RecordRefund key={refund.id} order={order} refund={refund} opener={openerOf('recordRefund')} />}
      <CancelItems order={order} payment={payment} opener={openerOf('cancelItems')} />
      <CancelOrder order={order} payment={payment} opener={openerOf('cancel')} />
    </>
  );
};
