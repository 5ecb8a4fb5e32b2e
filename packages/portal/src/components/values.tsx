import { Anchor, Badge as MantineBadge, Text } from '@mantine/core';
import { useInterval } from '@mantine/hooks';
import { type ReactNode, useState } from 'react';
import { Link } from 'react-router';
import { dateAndTime, relativeTime } from '../format/dates.js';
import { showMoney } from '../format/money.js';
import type { Badge, Tone } from '../format/words.js';

interface MoneyProps {
  readonly amount: string;
  readonly currency: string;
}

export const Money = ({ amount, currency }: MoneyProps) => (
  <Text span inherit style={{ fontVariantNumeric: 'tabular-nums', whiteSpace: 'nowrap' }}>
    {showMoney(amount, currency)}
  </Text>
);

/** `3 minutes ago`, kept up to date. The exact time is in the tooltip. */
export const RelativeTime = ({ value }: { readonly value: string }) => {
  const [now, setNow] = useState(Date.now);
  useInterval(() => setNow(Date.now()), 30_000, { autoInvoke: true });
  return (
    <time dateTime={value} title={dateAndTime(value)}>
      {relativeTime(value, now)}
    </time>
  );
};

const colors: Readonly<Record<Tone, string>> = {
  neutral: 'gray',
  waiting: 'yellow',
  active: 'indigo',
  good: 'green',
  bad: 'red',
};

export const StatusBadge = ({ badge: { text, tone } }: { readonly badge: Badge }) => (
  <MantineBadge variant="light" size="lg" tt="none" fw={600} miw="max-content" color={colors[tone]}>
    {text}
  </MantineBadge>
);

/** A link in a sentence. */
export const TextLink = ({ to, children }: { readonly to: string; readonly children: ReactNode }) => (
  <Anchor component={Link} to={to} underline="always" inherit>
    {children}
  </Anchor>
);
