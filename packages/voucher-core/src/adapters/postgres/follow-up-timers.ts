import type { TimerChange } from '@ordermill/eventing/event-sourcing';
import { followUpsOf } from '../../domain/follow-ups.js';
import type { VoucherEvent } from '../../domain/voucher.js';

/** Timers commit with their event. `messaging/timers.ts` handles them when they are due. */
export const timersAfter = (event: VoucherEvent, id: string): readonly TimerChange[] =>
  followUpsOf(event).map((followUp) => {
    const key = `expiry-${id}`;
    switch (followUp.type) {
      case 'expire':
        return { set: { key, type: 'voucher.expiry-due', subject: id, due: followUp.at } };
      case 'cancel-expiry':
        return { cancel: key };
    }
  });
