import type { SessionResponse } from '@ordermill/contracts';
import { type QueryClient, queryOptions, useMutation, useQueryClient, useSuspenseQuery } from '@tanstack/react-query';
import { useEffect } from 'react';
import { toast } from '../components/toasts.js';
import { isUnknown, request } from './request.js';

export const sessionKey = ['session'] as const;

const sessionQuery = queryOptions({
  queryKey: sessionKey,
  queryFn: async ({ client, signal }): Promise<SessionResponse> => {
    const session = await request<SessionResponse>('/auth/session', { signal });
    const previous = client.getQueryData<SessionResponse>(sessionKey)?.user;
    if (previous && previous.id !== session.user?.id) removeUserData(client);
    return session;
  },
  staleTime: Infinity,
});

const removeUserData = (client: QueryClient): void =>
  client.removeQueries({ predicate: ({ queryKey }) => queryKey[0] !== sessionKey[0] });

export const useSession = (): SessionResponse => useSuspenseQuery(sessionQuery).data;

/** All tabs share one session, so each tells the others who is signed in. */
export const useOtherTabs = (): void => {
  const client = useQueryClient();
  const userId = useSession().user?.id ?? null;
  useEffect(() => {
    const tabs = new BroadcastChannel('ordermill-user');
    tabs.addEventListener('message', ({ data }) => {
      if (data !== userId) void client.invalidateQueries({ queryKey: sessionKey });
    });
    // oxlint-disable-next-line unicorn/require-post-message-target-origin -- a BroadcastChannel has none
    tabs.postMessage(userId);
    return () => tabs.close();
  }, [client, userId]);
};

let lastUser: SessionResponse['user'] = null;

/**
 * The signed-in user. For pages behind the sign-in only. When the session ends, a part of a page can render once more before the sign-in
 * replaces the page, and it then gets the user who has just left.
 */
export const useUser = (): NonNullable<SessionResponse['user']> => {
  lastUser = useSession().user ?? lastUser;
  if (!lastUser) throw new Error('Not signed in');
  return lastUser;
};

export const useShopName = (): string => useSession().shop?.name ?? 'Ordermill';

export const useIsAdmin = (): boolean => useUser().role === 'admin';

export const useMayPlaceOrders = (): boolean => {
  const { shop, user } = useSession();
  return shop?.orderPlacement !== 'storefront' || user?.role === 'admin';
};

/** Signs in as one of the development accounts. */
export const useSignIn = () => {
  const client = useQueryClient();
  return useMutation({
    mutationFn: async (name: string) => {
      await request('/auth/sign-in', { method: 'POST', body: { name } });
      const { user } = await client.query({ ...sessionQuery, staleTime: 0 });
      if (!user) throw new Error('Allow cookies for this site, then sign in again.');
    },
  });
};

export const useSignOut = () => {
  const client = useQueryClient();
  return useMutation({
    mutationFn: () => request<{ readonly redirect: string } | undefined>('/auth/sign-out', { method: 'POST' }),
    onSuccess: (answer) => {
      if (answer) return window.location.assign(answer.redirect);
      endSession(client);
    },
    onError: (error) => toast(`You ${isUnknown(error) ? 'may still be' : 'are still'} signed in. ${error.message}`),
  });
};

/** Shows the sign-in page, if there is one. Removes the data of this user, so that the next user does not see it. */
export const endSession = (client: QueryClient): void => {
  const session = client.getQueryData<SessionResponse>(sessionKey);
  if (!session || session.mode === 'none') return; // the pages stay open, and would load removed data again and again
  client.setQueryData<SessionResponse>(sessionKey, { ...session, user: null });
  removeUserData(client);
};

/** The address that starts the sign-in at the OpenID provider. */
export const providerSignIn = (returnTo: string): string => `/auth/sign-in?${new URLSearchParams({ returnTo }).toString()}`;

/** The path to open after signing in. Only paths of this site are allowed. */
export const returnPath = (wanted: string | null): string => {
  const isOwnPath = wanted !== null && /^\/(?![/\\])/.test(wanted) && !wanted.startsWith('/sign-in');
  return isOwnPath ? wanted : '/';
};
