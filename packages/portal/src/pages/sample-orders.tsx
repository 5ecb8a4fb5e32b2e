import { Alert, Button } from '@mantine/core';
import { useMutation, useQueryClient } from '@tanstack/react-query';
import { useState } from 'react';
import { type OrderDraft, ordersKey } from '../api/orders.js';
import { isUnknown, request } from '../api/request.js';
import { toast } from '../components/toasts.js';

const item = (name: string, price: string, quantity = 1) => ({ name, price, quantity });

const eur = { currency: 'EUR', paymentMode: 'auto' } as const;

/** Orders that are paid, declined or wait for a card; with items, in other currencies, or large enough to earn a voucher. */
const sampleOrders: readonly OrderDraft[] = [
  { ...eur, amount: '42.50', description: 'test kitchen: coffee beans, 2 kg' },
  { ...eur, amount: '129.00', description: 'test kitchen: espresso grinder' },
  { ...eur, amount: '18.90', description: 'xxxl aprons' },
  {
    ...eur,
    description: 'test kitchen: breakfast for the team',
    items: [item('Croissant', '2.10', 12), item('Orange juice', '3.80', 4)],
  },
  { currency: 'JPY', paymentMode: 'auto', amount: '12800', description: 'test kitchen: kettle' },
  { currency: 'USD', paymentMode: 'auto', amount: '64.20', description: 'test kitchen: pour-over set' },
  { ...eur, paymentMode: 'manual', amount: '310.00', description: 'Barista course for two' },
  { ...eur, paymentMode: 'manual', description: 'Cups and saucers', items: [item('Cup', '8.40', 6), item('Saucer', '4.20', 6)] },
];

/** Places the sample orders. A retry places only those that are missing. */
export const useSampleOrders = () => {
  const client = useQueryClient();
  const [placed, setPlaced] = useState(0);
  const { mutate, error, isPending } = useMutation({
    mutationFn: async () => {
      for (const [index, order] of sampleOrders.entries()) {
        if (index < placed) continue;
        // The key is the same in all tabs and after a reload, so no sample order is placed twice.
        await request('/api/orders', { method: 'POST', body: order, idempotencyKey: `sample-order-${index}` });
        setPlaced(index + 1);
      }
    },
    onSuccess: () => toast(`${sampleOrders.length} sample orders were placed.`),
    onSettled: () => client.invalidateQueries({ queryKey: ordersKey }),
  });
  return { missing: sampleOrders.length - placed, error, isPending, place: () => mutate() };
};

/** Shown after a failure: offers to place the missing sample orders. */
export const MissingSamples = ({ samples }: { readonly samples: ReturnType<typeof useSampleOrders> }) => {
  const { missing, error, isPending, place } = samples;
  const verb = missing === 1 ? 'is' : 'are';
  const subject = `${missing === 1 ? 'A sample order' : `${missing} sample orders`} ${isUnknown(error) ? 'may be' : verb}`;
  return (
    error && (
      <Alert color={isUnknown(error) ? 'yellow' : 'red'} mb="md" title={`${subject} missing`}>
        {error.message}
        <Button display="block" mt="sm" size="compact-sm" loading={isPending} onClick={place}>
          Place the rest
        </Button>
      </Alert>
    )
  );
};
