import type { Page, SagaCount, SagaResponse, SagaSummary } from '@ordermill/contracts';
import { type Answers, read } from './operations.js';
import { request } from './request.js';

const pathOf = (consumer: string): string => `/api/ops/sagas/${encodeURIComponent(consumer)}`;

export const sagaCountsQuery = read<Answers<SagaCount>>('/api/ops/sagas');
export const sagasQuery = (consumer: string, filter: Readonly<Record<string, string | undefined>>) =>
  read<Page<SagaSummary>>(pathOf(consumer), filter);
export const sagaQuery = (consumer: string, subject: string) => read<SagaResponse>(`${pathOf(consumer)}/details`, { subject });

export const failSaga = ({ consumer, subject, reason }: Pick<SagaSummary, 'consumer' | 'subject' | 'reason'>): Promise<void> =>
  request(`${pathOf(consumer)}/fail`, { method: 'POST', body: { subject, ...(reason && { reason }) } });
