import { useEffect, useEffectEvent } from 'react';

/** Asks before the user leaves the page, if `findQuestion` has a question at that moment. A redirect or a new filter needs none. */
export const useLeaveQuestion = (findQuestion: (isUnloading: boolean) => string | false): void => {
  const ask = useEffectEvent((event: Event | NavigateEvent): void => {
    if (!('destination' in event)) {
      // Before it unloads the page, the browser asks in its own words.
      if (findQuestion(true)) event.preventDefault();
      return;
    }
    const { destination, navigationType, cancelable, defaultPrevented } = event;
    const isLeaving = destination.sameDocument && new URL(destination.url).pathname !== window.location.pathname;
    const question = isLeaving && navigationType !== 'replace' && cancelable && !defaultPrevented && findQuestion(false);
    if (question && !window.confirm(question)) event.preventDefault();
  });
  useEffect(() => {
    const listening = new AbortController();
    window.addEventListener('beforeunload', (event) => ask(event), listening);
    if ('navigation' in window) window.navigation.addEventListener('navigate', (event) => ask(event), listening);
    return () => listening.abort();
  }, []);
};
