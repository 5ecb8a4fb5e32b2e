import { Anchor, Menu } from '@mantine/core';
import type { ReactNode } from 'react';
import { useSession } from '../api/session.js';

// The links of PORTAL_LINKS lead out of the portal, even if they are paths, so the browser follows them and not the router.

export const OrderLinks = ({ orderId }: { readonly orderId: string }): ReactNode =>
  useLinks('order').map(({ label, href }, index) => (
    <Anchor key={index} href={href.replaceAll('{orderId}', orderId)} inherit style={{ overflowWrap: 'anywhere' }}>
      {label}
    </Anchor>
  ));

export const MenuLinks = (): ReactNode => {
  const links = useLinks('menu');
  if (links.length === 0) return null;
  return (
    <>
      {links.map(({ label, href }, index) => (
        <Menu.Item key={index} component="a" href={href} style={{ overflowWrap: 'anywhere' }}>
          {label}
        </Menu.Item>
      ))}
      <Menu.Divider />
    </>
  );
};

const useLinks = (place: 'order' | 'menu') => (useSession().shop?.links ?? []).filter(({ on }) => on === place);
