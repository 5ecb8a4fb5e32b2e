import { Button, Group, Paper, Stack, Text, TextInput } from '@mantine/core';
import { useLocalStorage, useWindowEvent } from '@mantine/hooks';
import type { OrderResponse } from '@ordermill/contracts';
import { useQueryClient } from '@tanstack/react-query';
import { type ReactNode, type RefObject, type SyntheticEvent, useEffect, useState } from 'react';
import { sendRest } from '../../api/fulfilment.js';
import { ordersKey } from '../../api/orders.js';
import { searchOrders } from '../../api/shop.js';
import { useLeaveQuestion } from '../../components/leave-question.js';
import { useIsNarrow } from '../../components/page.js';
import { SegmentedControl } from '../../components/segmented-control.js';
import { type ScanResult, ScanSession, type ScanSettings, titleOf } from './scan-session.js';

const modes = [
  { value: 'slip', label: 'Slip only' },
  { value: 'labels', label: 'Slip, then label' },
];

interface NumberedResult extends ScanResult {
  readonly number: number;
}

/** Sends orders with a barcode scanner, which types a code and presses Enter. */
export const Scanner = ({ field }: { readonly field: RefObject<HTMLInputElement | null> }): ReactNode => {
  const [settings, setSettings] = useLocalStorage<ScanSettings>({
    key: 'ordermill-scanner',
    defaultValue: { withLabels: false, carrier: '' },
    getInitialValueInEffect: false,
  });
  const { session, waiting, results, dismiss } = useScanSession();
  useScannerFocus(field);
  const act = (step: Promise<void>): void => {
    void step;
    field.current?.focus();
  };
  const submit = (event: SyntheticEvent): void => {
    event.preventDefault();
    if (!field.current) return;
    act(session.scan(field.current.value, settings));
    field.current.value = '';
  };
  /** A slip that is scanned right after typing the carrier lands in that field. */
  const leaveCarrier = (text: string): void => {
    const [, carrier = text, code = ''] = /^(.*)([\dA-F]{8})$/.exec(text) ?? [];
    setSettings({ ...settings, carrier });
    act(session.scan(code, settings));
  };
  return (
    <Paper component="section" aria-label="Scanner" withBorder p="md" mb="md">
      <Group align="flex-end" gap="sm">
        <form onSubmit={submit} style={{ flex: '3 1 260px' }}>
          <TextInput
            ref={field}
            label={waiting ? 'Scan the tracking label' : 'Scan a packing slip'}
            placeholder={waiting ? 'or type its number and press Enter' : 'or type a number and press Enter'}
            autoComplete="off"
            autoCapitalize="characters"
            spellCheck={false}
            enterKeyHint="send"
          />
        </form>
        <SegmentedControl
          aria-label="What you scan"
          data={modes}
          value={settings.withLabels ? 'labels' : 'slip'}
          onChange={(mode) => {
            setSettings({ ...settings, withLabels: mode === 'labels' });
            void session.skipOrder();
          }}
        />
        {settings.withLabels && (
          <TextInput
            label="Carrier"
            flex="1 1 100px"
            maxLength={200}
            onKeyDown={({ key, currentTarget }) => key === 'Enter' && leaveCarrier(currentTarget.value)}
            value={settings.carrier}
            onChange={({ currentTarget }) => setSettings({ ...settings, carrier: currentTarget.value })}
          />
        )}
      </Group>
      <div role="status">
        {waiting && (
          <Banner color="indigo" text={`${titleOf(waiting)} waits for its label.`}>
            <Button size="compact-sm" variant="default" onClick={() => act(session.sendWithoutLabel(settings))}>
              Send without a label
            </Button>
            <Button size="compact-sm" variant="default" onClick={() => act(session.skipOrder())}>
              Skip
            </Button>
          </Banner>
        )}
      </div>
      <Stack role="log" aria-label="Scans" gap={0}>
        {results.map((result) => (
          <Banner key={result.number} color={colorOf(result)} text={result.text}>
            {stays(result) && (
              <Button
                size="compact-sm"
                variant="default"
                onClick={() => {
                  dismiss(result.number);
                  field.current?.focus();
                }}
              >
                Dismiss
              </Button>
            )}
          </Banner>
        ))}
      </Stack>
    </Paper>
  );
};

const stays = ({ isSent, needsCheck }: ScanResult): boolean => !isSent || needsCheck === true;

const colorOf = ({ isSent, needsCheck }: ScanResult): BannerProps['color'] => {
  if (needsCheck) return 'yellow';
  return isSent ? 'green' : 'red';
};

/** The results are the newest first. Only the last success stays, but every failure and warning: a packer looks at the parcel, not at the screen. */
const useScanSession = () => {
  const client = useQueryClient();
  const [waiting, setWaiting] = useState<OrderResponse>();
  const [results, setResults] = useState<readonly NumberedResult[]>([]);
  const [session] = useState(() => {
    let count = 0;
    return new ScanSession({
      search: searchOrders,
      send: (order, shipment, key) => sendRest(client, order, key, shipment),
      onWaiting: setWaiting,
      report: (result) => {
        const number = ++count;
        setResults((earlier) => [{ ...result, number }, ...earlier.filter(stays)]);
        void client.invalidateQueries({ queryKey: ordersKey });
      },
    });
  });
  useLeaveQuestion(() => session.unanswered.size > 0 && 'A scan got no answer. Leave without scanning its slip again?');
  const dismiss = (number: number): void => setResults((earlier) => earlier.filter((result) => result.number !== number));
  return { session, waiting, results, dismiss };
};

/** A scan goes to the field wherever the focus is. Otherwise its Enter would press the button that was clicked last. */
const useScannerFocus = (field: RefObject<HTMLInputElement | null>): void => {
  const isNarrow = useIsNarrow();
  useEffect(() => {
    // After the shell has moved the focus to the new page. On a phone the keyboard would cover the list.
    const frame = requestAnimationFrame(() => isNarrow || field.current?.focus({ preventScroll: true }));
    return () => cancelAnimationFrame(frame);
  }, [field, isNarrow]);
  useWindowEvent('keydown', ({ key, ctrlKey, metaKey, target }) => {
    const takesText =
      target instanceof Element && target.closest('input:not([type=checkbox], [type=radio]), [role=dialog], [role=menu]');
    if (/^\S$/.test(key) && !ctrlKey && !metaKey && !takesText) field.current?.focus();
  });
};

interface BannerProps {
  readonly color: 'indigo' | 'green' | 'yellow' | 'red';
  readonly text: string;
  readonly children: ReactNode;
}

const Banner = ({ color, text, children }: BannerProps): ReactNode => (
  <Group gap="xs" mt="sm" px="sm" py="xs" bdrs="md" bg={`var(--mantine-color-${color}-light)`}>
    <Text flex="1 1 200px" fw={600} c={`var(--mantine-color-${color}-light-color)`} style={{ overflowWrap: 'anywhere' }}>
      {text}
    </Text>
    {children}
  </Group>
);
