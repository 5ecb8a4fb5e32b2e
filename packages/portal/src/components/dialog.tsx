import { Alert, Button, Group, Modal, type ModalProps, Skeleton, Stack } from '@mantine/core';
import { type ReactNode, type Ref, type RefObject, Suspense, useEffect, useRef } from 'react';
import { isUnknown } from '../api/request.js';
import { useFocusReturn } from './focus-return.js';
import { useIsNarrow } from './page.js';
import { useSteadyRows } from './steady-rows.js';

export interface OpenerProps {
  /** Receives the function that starts an action, for a caller with a button or menu item of its own. The action then shows no button. */
  readonly opener?: Ref<() => void> | undefined;
}

interface DialogProps extends Pick<ModalProps, 'opened' | 'onClose'> {
  readonly title: string;
  readonly size?: 'md' | 'lg';
  readonly children: ReactNode;
}

/**
 * A modal dialog. A large one fills a narrow screen. A click outside does not close it, because that would discard the user's input.
 * `theme.css` locks scrolling.
 */
export const Dialog = ({ opened, onClose, title, size = 'md', children }: DialogProps) => {
  const isNarrow = useIsNarrow();
  useFocusReturn(opened);
  useSteadyRows(opened);
  return (
    <Modal.Root
      opened={opened}
      onClose={onClose}
      closeOnClickOutside={false}
      size={size}
      fullScreen={isNarrow && size === 'lg'}
      centered
      lockScroll={false}
      returnFocus={false}
    >
      <Modal.Overlay />
      <Modal.Content>
        <Modal.Header role="presentation">
          <Modal.Title fz="lg" fw={600}>
            {title}
          </Modal.Title>
          <Modal.CloseButton aria-label="Close" />
        </Modal.Header>
        {/* While the dialog fades out, the second click of a double click would act again. */}
        <Modal.Body inert={!opened}>
          <Suspense fallback={<Skeleton height={240} />}>{children}</Suspense>
        </Modal.Body>
      </Modal.Content>
    </Modal.Root>
  );
};

const padding = 'calc(-1 * var(--mantine-spacing-md))';

/** The last row of a long dialog. It stays visible while the dialog scrolls. */
export const DialogFooter = ({ children }: { readonly children: ReactNode }) => (
  <Group
    justify="space-between"
    pos="sticky"
    bottom={0}
    p="md"
    mx={padding}
    mb={padding}
    bg="var(--mantine-color-body)"
    style={{ zIndex: 1, borderTop: '1px solid var(--mantine-color-default-border)' }}
  >
    {children}
  </Group>
);

/** Focuses the first field of a dialog whose content loads after the dialog has opened. */
export const useFirstFocus = (): RefObject<HTMLInputElement | null> => {
  const field = useRef<HTMLInputElement>(null);
  useEffect(() => field.current?.focus(), []);
  return field;
};

interface ConfirmProps {
  readonly children: ReactNode;
  /** The label of the button that acts. */
  readonly act: string;
  /** The label of the button that closes the dialog. */
  readonly leave?: string;
  /** The title of an error. */
  readonly failed: string;
  readonly isHarmful?: boolean;
  readonly isPossible?: boolean;
  readonly action: { readonly isPending: boolean; readonly error: Error | null };
  readonly onAct: () => void;
  readonly onClose: () => void;
}

/** The content of a dialog that asks before an action. After a lost answer, `onAct` must repeat the action safely, as `useAction` does. */
export const Confirm = (props: ConfirmProps) => {
  const { children, act, leave = 'Cancel', failed, isHarmful = false, isPossible = true, action, onAct, onClose } = props;
  if (isUnknown(action.error)) return <NoAnswer action={action} onRetry={onAct} />;
  return (
    <Stack>
      <div>{children}</div>
      {action.error && (
        <Alert color="red" title={failed} role="alert">
          {action.error.message}
        </Alert>
      )}
      <Group justify="flex-end" gap="sm">
        <Button variant="default" onClick={onClose} data-autofocus>
          {leave}
        </Button>
        <Button {...(isHarmful ? { color: 'red' } : {})} disabled={!isPossible} loading={action.isPending} onClick={onAct}>
          {act}
        </Button>
      </Group>
    </Stack>
  );
};

/** Stands in for a form while the outcome of its action is unknown, so that the input cannot change. */
export const NoAnswer = ({ action, onRetry }: Pick<ConfirmProps, 'action'> & { readonly onRetry: () => void }) => (
  <Alert color="yellow" title="It is not known whether this went through" role="alert">
    <p>{action.error?.message}</p>
    <p>Try again to find out. This sends the same request, so nothing happens twice.</p>
    <Button mt="sm" autoFocus data-autofocus loading={action.isPending} onClick={onRetry}>
      Try again
    </Button>
  </Alert>
);

export interface ConfirmDialogProps extends ConfirmProps {
  readonly opened?: boolean;
  readonly title: string;
  readonly size?: 'md' | 'lg';
}

/** Asks before an action. */
export const ConfirmDialog = ({ opened = true, title, size = 'md', ...rest }: ConfirmDialogProps) => (
  <Dialog opened={opened} title={title} size={size} onClose={rest.onClose}>
    <Confirm {...rest} />
  </Dialog>
);
