import { LossChecker, ServiceDatabase } from '@ordermill/console/internal';
import { createEventing } from '@ordermill/eventing';
import { fromPg } from '@ordermill/eventing/pg';
import { createEmptyDatabase } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import pg from 'pg';
import { register } from 'prom-client';
import { measureLosses } from '../src/shop/event-metrics.js';

describe('The metric of lost events', () => {
  it('has no value, instead of 0, while the checks of a consumer keep failing', async () => {
    const url = await createEmptyDatabase();
    const pool = new pg.Pool({ connectionString: url });
    const eventing = createEventing({ service: 'billing', database: fromPg(pool), broker: 'postgres' });
    eventing.consumer('letters').on('invoice.sent', () => undefined);
    await eventing.start();
    await eventing.stop();
    await pool.end();

    const database = new ServiceDatabase('billing', url);
    const checker = new LossChecker({ databases: [database], broker: undefined, namespace: 'ordermill' });
    const closing = new AbortController();
    measureLosses(checker, closing.signal);
    const whileChecked = await register.getSingleMetricAsString('ordermill_lost_events');
    checker.failures = new Map([['billing', { reason: 'RabbitMQ cannot be reached', checks: 100 }]]);
    const whileFailing = await register.getSingleMetricAsString('ordermill_lost_events');
    closing.abort();
    await database.close();

    const series = '{consumer="billing.letters",problem="events_lost"}';
    expect(whileChecked).to.include(`${series} 0`);
    expect(whileFailing).not.to.include(series);
  });
});
