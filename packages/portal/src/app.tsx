import { theme } from './theme.js';
import { Button, Loader, MantineProvider } from '@mantine/core';
import { MutationCache, QueryCache, QueryClient, QueryClientProvider } from '@tanstack/react-query';
import { Component, type ReactNode, StrictMode, Suspense } from 'react';
import { createRoot } from 'react-dom/client';
import { BrowserRouter, Navigate, Outlet, Route, Routes, useLocation } from 'react-router';
import { isSessionEnded, isTransient, isUnknown, NetworkError } from './api/request.js';
import { endSession, useOtherTabs, useSession, useUser } from './api/session.js';
import { lazyPart } from './components/lazy-part.js';
import { Message } from './components/message.js';
import { Toasts } from './components/toasts.js';
import { Shell } from './layout/shell.js';
import { reportConnection } from './live/connection.js';
import { AdminsOnlyPage, NotFoundPage } from './pages/not-found-page.js';
import { OrdersPage } from './pages/orders-page.js';

const SignInPage = lazyPart(async () => (await import('./pages/sign-in-page.js')).SignInPage);
const PaymentReturnPage = lazyPart(async () => (await import('./pages/payment-return-page.js')).PaymentReturnPage);
const OrderPage = lazyPart(async () => (await import('./pages/order-page.js')).OrderPage);
const VouchersPage = lazyPart(async () => (await import('./pages/vouchers-page.js')).VouchersPage);
const ProfilePage = lazyPart(async () => (await import('./pages/profile-page.js')).ProfilePage);
const ShopPages = lazyPart(async () => (await import('./pages/shop/shop-pages.js')).ShopPages);
const OpsPages = lazyPart(async () => (await import('./pages/ops/ops-pages.js')).OpsPages);
const OpsConsole = lazyPart(async () => (await import('./pages/ops/ops-pages.js')).OpsConsole);

const Pages = () => {
  useOtherTabs();
  return useSession().mode === 'none' ? <OpsConsole /> : <PortalPages />;
};

const PortalPages = () => (
  <Routes>
    <Route path="/sign-in" element={<SignInPage />} />
    <Route path="/payment-return" element={<PaymentReturnPage />} />
    <Route element={<SignedIn />}>
      <Route element={<Shell />}>
        <Route index element={<Home />} />
        <Route element={<ForBuyers />}>
          <Route path="/orders" element={<OrdersPage />} />
          <Route path="/vouchers" element={<VouchersPage />} />
        </Route>
        <Route path="/orders/:id" element={<OrderPage />} />
        <Route path="/profile" element={<ProfilePage />} />
        <Route path="/shop/*" element={<Shop />} />
        <Route element={<ForAdmins />}>
          <Route path="/ops/*" element={<OpsPages />} />
        </Route>
        <Route path="*" element={<NotFoundPage />} />
      </Route>
    </Route>
  </Routes>
);

const SignedIn = () => {
  const { user } = useSession();
  const { pathname, search } = useLocation();
  // The key discards what the previous user has typed or opened.
  if (user) return <Outlet key={user.id} />;
  return <Navigate replace to={`/sign-in?${new URLSearchParams({ returnTo: pathname + search }).toString()}`} />;
};

const Home = () => <Navigate replace to={useUser().role === null ? '/orders' : '/shop'} />;

const ForBuyers = () => (useUser().role === 'warehouse' ? <Home /> : <Outlet />);

const Shop = () => (useUser().role === null ? <AdminsOnlyPage /> : <ShopPages />);

const ForAdmins = () => (useUser().role === 'admin' ? <Outlet /> : <AdminsOnlyPage />);

/** Shows errors that no page handles, such as a session that cannot be loaded. */
class ErrorBoundary extends Component<{ readonly children: ReactNode }, { readonly error?: Error }> {
  override state: { readonly error?: Error } = {};

  static getDerivedStateFromError(error: Error): { readonly error: Error } {
    return { error };
  }

  override render(): ReactNode {
    const { error } = this.state;
    if (!error) return this.props.children;
    return (
      <main role="alert">
        <Message
          icon="alert"
          title="This page could not be shown"
          actions={<Button onClick={() => window.location.reload()}>Reload page</Button>}
        >
          {error.message}
        </Message>
      </main>
    );
  }
}

const onSuccess = (): void => reportConnection({ isReachable: true });

const onError = (error: Error): void => {
  const cause = isUnknown(error) ? error.cause : error;
  reportConnection({ isReachable: !(cause instanceof NetworkError) });
  if (isSessionEnded(cause)) endSession(queryClient);
};

const queryClient: QueryClient = new QueryClient({
  queryCache: new QueryCache({ onError, onSuccess }),
  mutationCache: new MutationCache({ onError, onSuccess }),
  defaultOptions: {
    queries: { retry: (count, error) => isTransient(error) && count < 2, staleTime: 2_000, networkMode: 'always' },
    mutations: { networkMode: 'always' },
  },
});

const App = () => (
  <MantineProvider theme={theme} defaultColorScheme="auto" withCssVariables={false} withGlobalClasses={false}>
    <QueryClientProvider client={queryClient}>
      {/* A filter that applies when its field is left must reach the page before the click that follows, such as on Export. */}
      <BrowserRouter useTransitions={false}>
        <ErrorBoundary>
          <Suspense fallback={<Loader role="status" aria-label="Loading" display="block" mx="auto" mt="20vh" />}>
            <Pages />
          </Suspense>
        </ErrorBoundary>
      </BrowserRouter>
      <Toasts />
    </QueryClientProvider>
  </MantineProvider>
);

const root = document.getElementById('root');
if (root)
  createRoot(root).render(
    <StrictMode>
      <App />
    </StrictMode>,
  );
