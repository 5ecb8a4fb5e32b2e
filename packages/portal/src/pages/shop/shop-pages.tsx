import '@mantine/core/styles/Checkbox.css';
import { Button, Group } from '@mantine/core';
import type { ReactNode } from 'react';
import { Link, Navigate, Route, Routes, useLocation } from 'react-router';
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
export const ShopPages = (): ReactNode => {
  const current = useLocation().pathname.split('/')[2] ?? '';
  return (
    <>
      <Group component="nav" aria-label="Shop" gap={2} mb="lg">
        {tabs.map(({ path, text }) => (
          <Button
            key={path}
            component={Link}
            to={`/shop/${path}`}
            size="compact-md"
            fz="sm"
            {...(path === current
              ? { variant: 'light', 'aria-current': 'page' }
              : { variant: 'subtle', color: 'gray', c: 'dimmed' })}
          >
            {text}
          </Button>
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
};
