import { Button } from '@mantine/core';
import { useMutation } from '@tanstack/react-query';
import { type ComponentType, lazy } from 'react';
import { Message } from './message.js';
import { toast } from './toasts.js';

const keys = { announce: 'ordermill-reloaded', time: 'ordermill-reloaded-at' } as const;

/** A page reloads by itself at most once in this time, so that a file that stays missing causes no loop. */
const pauseMs = 300_000;

/** Returns `fallback` if there is no storage, as when cookies are blocked. */
const withStorage = <Result,>(act: (storage: Storage) => Result, fallback: Result): Result => {
  try {
    return act(sessionStorage);
  } catch {
    return fallback;
  }
};

const mayReload = (): boolean => withStorage((storage) => Date.now() - Number(storage.getItem(keys.time)) > pauseMs, false);

/** Reloads the page if the server answers. Resolves only if it does not. */
const reload = async (): Promise<void> => {
  const answer = await fetch('/', { cache: 'no-store' }).catch(() => undefined);
  if (!answer?.ok) return;
  withStorage((storage) => {
    storage.setItem(keys.announce, 'just now');
    storage.setItem(keys.time, String(Date.now()));
  }, undefined);
  window.location.reload();
  await new Promise(() => undefined);
};

withStorage((storage) => {
  if (storage.getItem(keys.announce) === 'just now') toast('The page was reloaded to get the latest version. Please try again.');
  storage.removeItem(keys.announce);
}, undefined);

const PartNotLoaded = () => {
  const { mutate: tryAgain, isPending } = useMutation({ mutationFn: reload });
  return (
    <Message
      role="alert"
      icon="offline"
      title="This part could not be loaded"
      actions={
        <Button loading={isPending} onClick={() => tryAgain()}>
          Try again
        </Button>
      }
    >
      Ordermill cannot be reached. Check your connection, then try again.
    </Message>
  );
};

/**
 * Loads a component when it is first shown. A new version of the server no longer has the files of the old page: the page then
 * reloads once. If the server is unreachable, a message replaces the component and the rest of the page stays.
 */
export const lazyPart = <Props extends object>(load: () => Promise<ComponentType<Props>>) =>
  lazy(async (): Promise<{ default: ComponentType<Props> }> => {
    try {
      return { default: await load() };
    } catch {
      if (mayReload()) await reload();
      return { default: PartNotLoaded };
    }
  });
