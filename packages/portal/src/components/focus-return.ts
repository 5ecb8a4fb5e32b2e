import { useLayoutEffect } from 'react';

/**
 * Returns the focus to the element that opened a dialog, when the dialog closes or is removed. An action often removes or disables its own
 * button, at once or only when the page has reloaded its data. The focus then goes to the nearest part of the page that held the button, so
 * that a keyboard user does not have to start again at the top.
 */
export const useFocusReturn = (isOpen: boolean): void => {
  useLayoutEffect(() => {
    const opener = document.activeElement;
    if (!isOpen || !(opener instanceof HTMLElement) || opener === document.body) return undefined;
    const parts = partsAround(opener);
    // React restores the focus at the end of a commit, which would undo an earlier move.
    return () => queueMicrotask(() => returnFocus(opener, parts));
  }, [isOpen]);
};

/** The nearest part comes first. */
const partsAround = (element: HTMLElement): readonly HTMLElement[] => {
  const part = element.parentElement?.closest<HTMLElement>('li, section, header, main');
  return part ? [part, ...partsAround(part)] : [];
};

const isUsable = (element: HTMLElement): boolean => element.isConnected && !element.matches(':disabled');

const returnFocus = (opener: HTMLElement, parts: readonly HTMLElement[]): void => {
  const target = [opener, ...parts].find(isUsable);
  if (!target) return;
  if (target !== opener) target.tabIndex = -1;
  target.focus({ preventScroll: true });
  const observer = new MutationObserver(() => {
    const focused = document.activeElement;
    if (focused === target && isUsable(target)) return;
    observer.disconnect();
    const isLost = !isUsable(target) && (focused === target || focused === document.body);
    if (isLost) returnFocus(opener, parts);
  });
  observer.observe(document.body, { subtree: true, childList: true, attributeFilter: ['disabled'] });
};
