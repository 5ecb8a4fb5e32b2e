import { createContext, type ReactNode, use, useLayoutEffect, useState } from 'react';

const SetDialogOpen = createContext<((isOpen: boolean) => void) | undefined>(undefined);

interface SteadyRowsProps<Data> {
  readonly data: Data;
  readonly children: (data: Data) => ReactNode;
}

/** Keeps showing the same data while a dialog inside is open, because a refresh could remove the row that holds the dialog. */
export const SteadyRows = <Data,>({ data, children }: SteadyRowsProps<Data>): ReactNode => {
  const [isDialogOpen, setDialogOpen] = useState(false);
  const [shown, setShown] = useState(data);
  if (!isDialogOpen && shown !== data) setShown(data);
  return <SetDialogOpen value={setDialogOpen}>{children(shown)}</SetDialogOpen>;
};

/** Tells the nearest `SteadyRows`, if there is one, that a dialog is open. */
export const useSteadyRows = (isOpen: boolean): void => {
  const setDialogOpen = use(SetDialogOpen);
  useLayoutEffect(() => {
    if (!isOpen) return undefined;
    setDialogOpen?.(true);
    return () => setDialogOpen?.(false);
  }, [isOpen, setDialogOpen]);
};
