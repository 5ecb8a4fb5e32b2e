import { Code } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { useBreakableHandlers } from '../../api/demo.js';
import { useSession } from '../../api/session.js';
import { shopOrdersQuery } from '../../api/shop.js';
import { TextLink } from '../../components/values.js';
import { Notice } from '../ops/parts.js';

/** Accounts without a password do not start in production, so a shop that has them is somebody's first try or their test system. */
const useIsDevelopment = (): boolean => useSession().mode === 'static';

export const DemoHint = (): ReactNode =>
  useIsDevelopment() && (
    <>
      To see a shop with work to do, stop Ordermill and run <Command>npm start -- --demo</Command>, or with the installed package{' '}
      <Command>npx ordermill start --demo</Command>. The demo keeps its sample orders apart from your data.
    </>
  );

/** Shows until the shop has its first order. */
export const EmptyShopNotice = (): ReactNode => {
  const isDevelopment = useIsDevelopment();
  const { data } = useQuery({ ...shopOrdersQuery({ limit: '1' }), enabled: isDevelopment });
  if (!isDevelopment || data?.data.length !== 0) return null;
  return (
    <Notice color="blue" role="note" title="This shop has no orders yet" mb="md">
      <DemoHint />
    </Notice>
  );
};

/** In the demo: the way to its retries and dead letters. */
export const FailureHint = (): ReactNode =>
  useBreakableHandlers() && <TextLink to="/ops/failure">Try a failure in this demo</TextLink>;

const Command = ({ children }: { readonly children: string }): ReactNode => (
  <Code style={{ whiteSpace: 'nowrap' }}>{children}</Code>
);
