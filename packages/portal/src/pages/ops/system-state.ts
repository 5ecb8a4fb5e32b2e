import { useQuery } from '@tanstack/react-query';
import { problemsQuery, projectionsQuery, queuesQuery, relaysQuery, timersQuery } from '../../api/operations.js';
import { useSession } from '../../api/session.js';

/** Reads what `ordermill status` checks. Pass `polling` to override how often each query is refreshed. */
export const useSystemState = (polling?: { readonly refetchInterval: number }) => {
  const queues = useQuery({ ...queuesQuery, ...polling });
  const relays = useQuery({ ...relaysQuery, ...polling });
  const timers = useQuery({ ...timersQuery({ limit: '1' }), ...polling });
  const projections = useQuery({ ...projectionsQuery, ...polling });
  const reported = useQuery({ ...problemsQuery, ...polling });
  const readings = [reported, queues, relays, timers, projections];
  const state = {
    // The caller reports a failure of `queues`.
    failures: [...new Set([reported, relays, timers, projections].flatMap(({ error }) => error?.message ?? []))],
    queues: queues.data?.data,
    relays: relays.data?.data ?? [],
    timers: timers.data?.totals ?? [],
    projections: projections.data?.data ?? [],
    reported: reported.data?.data ?? [],
    isShop: useSession().mode !== 'none',
    unavailable: [...new Set(readings.flatMap(({ data }) => data?.unavailable ?? []))],
  };
  return { state, queues, isComplete: readings.every(({ isSuccess }) => isSuccess) };
};
