import { Notification, Stack, Text } from '@mantine/core';
import { useSyncExternalStore } from 'react';

interface Toast {
  readonly id: number;
  readonly text: string;
}

const shownMs = 5_000;
let toasts: readonly Toast[] = [];
let lastId = 0;
const listeners = new Set<() => void>();

const show = (next: readonly Toast[]): void => {
  toasts = next;
  for (const listener of listeners) listener();
};

const dismiss = (id: number): void => show(toasts.filter((toast) => toast.id !== id));

/** Shows a text for five seconds, in place of an equal one. */
export const toast = (text: string): void => {
  const id = ++lastId;
  show([...toasts.filter((shown) => shown.text !== text), { id, text }]);
  setTimeout(() => dismiss(id), shownMs);
};

const subscribe = (listener: () => void): (() => void) => {
  listeners.add(listener);
  return () => listeners.delete(listener);
};

export const Toasts = () => {
  const shown = useSyncExternalStore(subscribe, () => toasts);
  return (
    <Stack role="status" gap="xs" pos="fixed" right={16} bottom={80} w={360} maw="calc(100vw - 32px)" style={{ zIndex: 500 }}>
      {shown.map(({ id, text }) => (
        <Notification key={id} role="none" onClose={() => dismiss(id)} closeButtonProps={{ 'aria-label': 'Dismiss' }} withBorder>
          <Text inherit lineClamp={6} style={{ overflowWrap: 'anywhere' }}>
            {text}
          </Text>
        </Notification>
      ))}
    </Stack>
  );
};
