import '@mantine/core/styles/Checkbox.css';
import { Group } from '@mantine/core';
import type { ReactNode } from 'react';
import { Navigate, Route, Routes } from 'react-router';
import { SectionTab } from '../ops/parts.js';
import { OrderPage } from './order-page.js';
import { OrdersPage } from './orders-page.js';
import { ToSendPage } from './to-send-page.js';
import { TodayPage } from './today-page.js';

const tabs = [
  { path: '', text: 'Today' },
  { path: 'orders', text: 'Orders' },
  { path: 'to-send', text: 'To send' },
] as const;

/** The merchant's back office: the pages under `/shop`, for admins. */
export const ShopPages = (): ReactNode => (
  <>
    <Group component="nav" aria-label="Shop" gap={2} mb="lg">
      {tabs.map(({ path, text }) => (
        <SectionTab key={path} section="shop" path={path}>
          {text}
        </SectionTab>
      ))}
    </Group>
    <Routes>
      <Route index element={<TodayPage />} />
      <Route path="orders" element={<OrdersPage />} />
      <Route path="orders/:id" element={<OrderPage />} />
      <Route path="to-send" element={<ToSendPage />} />
      <Route path="*" element={<Navigate replace to="/shop" />} />
    </Routes>
  </>
);
