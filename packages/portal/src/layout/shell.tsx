import { Anchor, Avatar, Badge, Button, Group, Menu, Text, Tooltip, UnstyledButton } from '@mantine/core';
import { Suspense, useEffect, useRef, useState } from 'react';
import { Link, Outlet, useLocation } from 'react-router';
import { useSession, useShopName, useSignOut, useUser } from '../api/session.js';
import { Icon, type IconName, Logo } from '../components/icons.js';
import { MenuLinks } from '../components/shop-links.js';
import { roleName } from '../format/words.js';
import { type ConnectionMode, useConnectionMode } from '../live/connection.js';
import { useLiveOrders } from '../live/order-stream.js';
import classes from './shell.module.css';

/** The frame of all pages behind the sign-in: header, navigation and content. */
export const Shell = () => {
  useLiveOrders();
  const main = useFocusOnNavigation();
  const { mode } = useSession();
  const shopName = useShopName();
  return (
    <>
      <a className={classes['skip']} href="#content">
        Skip to content
      </a>
      <header className={classes['header']}>
        {mode === 'static' && (
          <Text size="xs" ta="center" fw={600} bg="var(--mantine-color-yellow-light)" c="var(--mantine-color-yellow-light-color)">
            Development mode: no password is needed
          </Text>
        )}
        <div className={classes['bar']}>
          <Anchor component={Link} to="/" underline="never" miw={0}>
            <Logo name={shopName} />
          </Anchor>
          <Navigation />
          <Group ml="auto" wrap="nowrap" flex="none">
            <LiveIndicator />
            <AccountMenu />
          </Group>
        </div>
        <ConnectionNotice />
      </header>
      <main id="content" ref={main} tabIndex={-1} className={classes['main']}>
        <Suspense>
          <Outlet />
        </Suspense>
      </main>
    </>
  );
};

/** Moves the focus to the new page, for keyboard and screen reader users. */
const useFocusOnNavigation = () => {
  const main = useRef<HTMLElement>(null);
  const { pathname } = useLocation();
  const shown = useRef(pathname);
  useEffect(() => {
    if (shown.current === pathname) return;
    shown.current = pathname;
    main.current?.focus({ preventScroll: true });
    window.scrollTo(0, 0);
  }, [pathname]);
  return main;
};

interface Place {
  readonly to: string;
  readonly text: string;
  readonly icon: IconName;
}

const places: readonly Place[] = [
  { to: '/orders', text: 'Orders', icon: 'orders' },
  { to: '/vouchers', text: 'Vouchers', icon: 'voucher' },
  { to: '/profile', text: 'Profile', icon: 'user' },
];

/** A phone has room for four. The profile is in the account menu too. */
const adminPlaces: readonly Place[] = [
  { to: '/shop', text: 'Shop', icon: 'shop' },
  { to: '/ops', text: 'Operations', icon: 'pulse' },
  { to: '/orders', text: 'My orders', icon: 'orders' },
  { to: '/vouchers', text: 'My vouchers', icon: 'voucher' },
];

/** The role `warehouse` has no orders or vouchers of its own. */
const warehousePlaces: readonly Place[] = [
  { to: '/shop', text: 'Shop', icon: 'shop' },
  { to: '/profile', text: 'Profile', icon: 'user' },
];

/** In the header; on a narrow screen at the bottom. */
const Navigation = () => {
  const { pathname } = useLocation();
  const { role } = useUser();
  return (
    <nav className={classes['navigation']} aria-label="Main">
      {{ admin: adminPlaces, warehouse: warehousePlaces, customer: places }[role ?? 'customer'].map(({ to, text, icon }) => {
        const isCurrent = `${pathname}/`.startsWith(`${to}/`);
        return (
          <Button
            key={to}
            component={Link}
            to={to}
            variant={isCurrent ? 'light' : 'subtle'}
            {...(isCurrent ? { 'aria-current': 'page' } : { color: 'gray' })}
            leftSection={<Icon name={icon} />}
            classNames={{ inner: classes['place'] ?? '' }}
          >
            {text}
          </Button>
        );
      })}
    </nav>
  );
};

const modes: Readonly<Record<ConnectionMode, readonly [text: string, explanation: string, color: string]>> = {
  connecting: ['Connecting', 'Waiting for live updates', 'gray'],
  live: ['Live', 'Changes appear as they happen', 'green'],
  polling: ['Up to date', 'Checked every few seconds', 'green'],
  lost: ['Offline', 'This page may be out of date', 'red'],
};

const LiveIndicator = () => {
  const [text, explanation, color] = modes[useConnectionMode()];
  return (
    <Tooltip label={explanation}>
      <Badge variant="dot" size="lg" tt="none" fw={500} color={color}>
        {text}
      </Badge>
    </Tooltip>
  );
};

const AccountMenu = () => {
  const { name, role } = useUser();
  const { mutate: signOut } = useSignOut();
  return (
    <Menu position="bottom-end" width={240} shadow="md" withinPortal={false} withInitialFocusPlaceholder={false}>
      <Menu.Target>
        <UnstyledButton aria-label={`Account of ${name}`} bdrs="xl">
          <Avatar color="indigo" aria-hidden>
            {name.charAt(0).toUpperCase()}
          </Avatar>
        </UnstyledButton>
      </Menu.Target>
      <Menu.Dropdown>
        <Menu.Label>
          Signed in as <strong>{name}</strong>
          {role !== null && `, ${roleName(role).toLowerCase()}`}
        </Menu.Label>
        <MenuLinks />
        <Menu.Item component={Link} to="/profile" leftSection={<Icon name="user" size={16} />}>
          Profile and colours
        </Menu.Item>
        <Menu.Item leftSection={<Icon name="signOut" size={16} />} onClick={() => signOut()}>
          Sign out
        </Menu.Item>
      </Menu.Dropdown>
    </Menu>
  );
};

/** Reports a connection that is lost for more than 1.5 s, and its return. */
const ConnectionNotice = () => {
  const isLost = useConnectionMode() === 'lost';
  const [notice, setNotice] = useState<'lost' | 'back'>();
  useEffect(() => {
    if (!isLost) setNotice((current) => (current === 'lost' ? 'back' : current));
    const timer = isLost ? setTimeout(() => setNotice('lost'), 1_500) : setTimeout(() => setNotice(undefined), 4_000);
    return () => clearTimeout(timer);
  }, [isLost]);
  const color = notice === 'lost' ? 'red' : 'green';
  return (
    <div role="status">
      {notice && (
        <Text
          size="sm"
          ta="center"
          p="xs"
          bg={`var(--mantine-color-${color}-light)`}
          c={`var(--mantine-color-${color}-light-color)`}
        >
          {notice === 'lost' ? 'Connection lost. Reconnecting… This page may be out of date.' : 'Connected again.'}
        </Text>
      )}
    </div>
  );
};
