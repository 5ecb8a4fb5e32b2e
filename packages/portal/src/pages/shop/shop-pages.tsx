import '@mantine/core/styles/Checkbox.css';
import { Group } from '@mantine/core';
import { type ReactNode, Suspense } from 'react';
import { Navigate, Route, Routes } from 'react-router';
import { useIsAdmin } from '../../api/session.js';
import { lazyPart } from '../../components/lazy-part.js';
import { SectionTab } from '../ops/parts.js';
import { LedgerPage } from './ledger-page.js';
import { OnTheWayPage } from './on-the-way-page.js';
import { OrdersPage } from './orders-page.js';
import { ToSendPage } from './to-send-page.js';
import { TodayPage } from './today-page.js';

// These pages have most of the forms, which the lists can load without.
const EnterOrderPage = lazyPart(async () => (await import('./enter-order-page.js')).EnterOrderPage);
const OrderPage = lazyPart(async () => (await import('./order-page.js')).OrderPage);
const WarehouseOrderPage = lazyPart(async () => (await import('./warehouse-order-page.js')).WarehouseOrderPage);

const warehouseTabs = [
  { path: 'to-send', text: 'To send' },
  { path: 'on-the-way', text: 'On the way' },
];

const adminTabs = [
  { path: '', text: 'Today' },
  { path: 'orders', text: 'Orders' },
  ...warehouseTabs,
  { path: 'ledger', text: 'Ledger' },
];

/** The merchant's back office: the pages under `/shop`, for admins and the warehouse. */
export const ShopPages = (): ReactNode => {
  const isAdmin = useIsAdmin();
  return (
    <>
      <Group component="nav" aria-label="Shop" gap={2} mb="lg">
        {(isAdmin ? adminTabs : warehouseTabs).map(({ path, text }) => (
          <SectionTab key={path} section="shop" path={path}>
            {text}
          </SectionTab>
        ))}
      </Group>
      <Suspense>{isAdmin ? <AdminPages /> : <WarehousePages />}</Suspense>
    </>
  );
};

const WarehousePages = (): ReactNode => (
  <Routes>
    <Route path="to-send" element={<ToSendPage />} />
    <Route path="on-the-way" element={<OnTheWayPage />} />
    <Route path="orders/:id" element={<WarehouseOrderPage />} />
    <Route path="*" element={<Navigate replace to="/shop/to-send" />} />
  </Routes>
);

const AdminPages = (): ReactNode => (
  <Routes>
    <Route index element={<TodayPage />} />
    <Route path="ledger" element={<LedgerPage />} />
    <Route path="orders" element={<OrdersPage />} />
    <Route path="orders/new" element={<EnterOrderPage />} />
    <Route path="orders/:id" element={<OrderPage />} />
    <Route path="to-send" element={<ToSendPage />} />
    <Route path="on-the-way" element={<OnTheWayPage />} />
    <Route path="*" element={<Navigate replace to="/shop" />} />
  </Routes>
);
