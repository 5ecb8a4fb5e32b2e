import '@mantine/core/styles/Checkbox.css';
import { Group } from '@mantine/core';
import { type ReactNode, Suspense } from 'react';
import { Navigate, Route, Routes, useLocation } from 'react-router';
import { useIsAdmin } from '../../api/session.js';
import { lazyPart } from '../../components/lazy-part.js';
import { SectionTab } from '../ops/parts.js';

// Each page loads when it is opened, because together they exceed the size of a first load.
const EnterOrderPage = lazyPart(async () => (await import('./enter-order-page.js')).EnterOrderPage);
const LedgerPage = lazyPart(async () => (await import('./ledger-page.js')).LedgerPage);
const OnTheWayPage = lazyPart(async () => (await import('./on-the-way-page.js')).OnTheWayPage);
const OrderPage = lazyPart(async () => (await import('./order-page.js')).OrderPage);
const OrdersPage = lazyPart(async () => (await import('./orders-page.js')).OrdersPage);
const ToSendPage = lazyPart(async () => (await import('./to-send-page.js')).ToSendPage);
const TodayPage = lazyPart(async () => (await import('./today-page.js')).TodayPage);
const VouchersPage = lazyPart(async () => (await import('./vouchers-page.js')).VouchersPage);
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
  { path: 'vouchers', text: 'Vouchers' },
];

/** The merchant's back office: the pages under `/shop`, for admins and the warehouse. */
export const ShopPages = (): ReactNode => {
  const isAdmin = useIsAdmin();
  const { pathname } = useLocation();
  return (
    <>
      <Group component="nav" aria-label="Shop" gap={2} mb="lg">
        {(isAdmin ? adminTabs : warehouseTabs).map(({ path, text }) => (
          <SectionTab key={path} section="shop" path={path}>
            {text}
          </SectionTab>
        ))}
      </Group>
      {/* Without the key, the previous page would stay until the next one has loaded. */}
      <Suspense key={pathname}>{isAdmin ? <AdminPages /> : <WarehousePages />}</Suspense>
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
    <Route path="vouchers" element={<VouchersPage />} />
    <Route path="orders" element={<OrdersPage />} />
    <Route path="orders/new" element={<EnterOrderPage />} />
    <Route path="orders/:id" element={<OrderPage />} />
    <Route path="to-send" element={<ToSendPage />} />
    <Route path="on-the-way" element={<OnTheWayPage />} />
    <Route path="*" element={<Navigate replace to="/shop" />} />
  </Routes>
);
