import {
  Alert,
  type AlertProps,
  Anchor,
  Box,
  Button,
  type ButtonProps,
  Code,
  Group,
  NativeSelect,
  type NativeSelectProps,
  Skeleton,
  Stack,
  Table,
  type TableProps,
  TextInput,
  type TextInputProps,
} from '@mantine/core';
import { useDisclosure } from '@mantine/hooks';
import { useQuery, type UseQueryResult } from '@tanstack/react-query';
import { type ReactNode, useEffect, useRef, useState } from 'react';
import { Link, useLocation } from 'react-router';
import { consoleQuery, useOpsAction } from '../../api/operations.js';
import { isUnknown } from '../../api/request.js';
import { CopyIcon } from '../../components/copy-button.js';
import { ConfirmDialog, type ConfirmDialogProps } from '../../components/dialog.js';
import { SteadyRows } from '../../components/steady-rows.js';
import { RelativeTime } from '../../components/values.js';
import { journeyAddress, namedServices, serviceChoices, subjectName } from './words.js';

interface NoticeProps extends Pick<AlertProps, 'title' | 'role' | 'mt' | 'mb'> {
  readonly color: 'gray' | 'green' | 'blue' | 'yellow' | 'red';
  readonly children?: ReactNode;
}

/** A message in the page, with a coloured edge. */
export const Notice = ({ color, ...rest }: NoticeProps) => (
  <Alert variant="default" style={{ borderLeft: `4px solid var(--mantine-color-${color}-6)` }} {...rest} />
);

interface LoadedProps<Data> {
  readonly query: Pick<UseQueryResult<Data>, 'data' | 'error' | 'dataUpdatedAt' | 'isPlaceholderData'> & {
    readonly refetch: () => Promise<unknown>;
  };
  /** In the plural: `queues`. */
  readonly what: string;
  /** For children that have something to show even if an incomplete list is empty. */
  readonly showsUnknown?: boolean;
  readonly children: (data: Data) => ReactNode;
}

/** Shows the data of a query, and says what is missing or out of date. */
export const Loaded = <Data,>({ query, what, showsUnknown = false, children }: LoadedProps<Data>) => {
  const { data, error, refetch, dataUpdatedAt, isPlaceholderData } = query;
  const failure = error && (
    <Notice color="red" role="alert" title={data ? `The ${what} are out of date` : `The ${what} could not be loaded`}>
      {error.message}{' '}
      {data && (
        <>
          Last read <RelativeTime value={new Date(dataUpdatedAt).toISOString()} />.
        </>
      )}
      <Box mt="sm">
        <SmallButton onClick={() => void refetch()}>Try again</SmallButton>
      </Box>
    </Notice>
  );
  if (data === undefined)
    return (
      failure ?? (
        <Stack gap="sm" role="status" aria-label={`Loading the ${what}`}>
          {[1, 2, 3, 4].map((line) => (
            <Skeleton key={line} height={52} />
          ))}
        </Stack>
      )
    );
  const { data: items, unavailable = [], reasons } = data as { data?: unknown[]; unavailable?: string[]; reasons?: string[] };
  const isUnread = unavailable.length > 0 && items?.length === 0;
  return (
    <Stack aria-busy={isPlaceholderData} opacity={isPlaceholderData ? 0.6 : 1}>
      {failure}
      {unavailable.length > 0 && (
        <Notice color="yellow" role="status" title={`No answer from the ${namedServices(...unavailable)}`}>
          Its {what} are unknown, or only partly shown. {reasons?.join(' ') ?? 'Check its database and the broker.'}
        </Notice>
      )}
      <SteadyRows data={showsUnknown || !isUnread ? data : undefined}>
        {(shown) => shown !== undefined && children(shown)}
      </SteadyRows>
    </Stack>
  );
};

/** Buttons that change something. Hidden in read-only mode. */
export const Actions = ({ children }: { readonly children: ReactNode }) => {
  const { data } = useQuery(consoleQuery);
  return data?.readOnly ? null : <Group gap="xs">{children}</Group>;
};

/** A button that acts on one row or message. */
export const SmallButton = (props: Pick<ButtonProps, 'loading' | 'children'> & { readonly onClick: () => void }): ReactNode => (
  <Button size="compact-sm" variant="default" {...props} />
);

interface ActionDialogProps<Input> extends Omit<ConfirmDialogProps, 'action' | 'onAct'> {
  readonly send: (input: Input, idempotencyKey: string) => Promise<unknown>;
  readonly input: Input;
}

/** Asks before it sends an operator's change, and closes when the change has succeeded. */
export const ActionDialog = <Input,>({ send, input, ...dialog }: ActionDialogProps<Input>): ReactNode => {
  const action = useOpsAction(send);
  // A repeated DELETE has no stored answer, and is refused if the first one has done the work.
  const [failed, setFailed] = useState<string>();
  const act = (): void => {
    setFailed(isUnknown(action.error) ? 'The first request may have done this already' : undefined);
    action.mutate(input, { onSuccess: dialog.onClose });
  };
  return <ConfirmDialog {...dialog} failed={failed ?? dialog.failed} action={action} onAct={act} />;
};

interface ActionButtonProps<Input> extends Omit<ActionDialogProps<Input>, 'onClose'> {
  readonly label: string;
  /** By default, the button looks like a `SmallButton`. */
  readonly button?: Pick<ButtonProps, 'variant' | 'size'>;
}

/** A button, and the `ActionDialog` that it opens. */
export const ActionButton = <Input,>({ label, button, ...dialog }: ActionButtonProps<Input>): ReactNode => {
  const [isOpen, { open, close }] = useDisclosure();
  return (
    <>
      <SmallButton {...button} onClick={open}>
        {label}
      </SmallButton>
      {isOpen && <ActionDialog {...dialog} onClose={close} />}
    </>
  );
};

/** The failure or the unknown outcome of an action that has no dialog. */
export const ActionError = ({ error }: { readonly error: Error | null }): ReactNode =>
  error && (
    <Notice mt="sm" color={isUnknown(error) ? 'yellow' : 'red'} role="alert">
      {error.message} {isUnknown(error) && 'It is not known whether this went through. Trying again is safe.'}
    </Notice>
  );

interface SelectFieldProps extends Omit<NativeSelectProps, 'onChange'> {
  readonly onChange: (value: string) => void;
}

export const SelectField = ({ onChange, ...rest }: SelectFieldProps): ReactNode => (
  <NativeSelect {...rest} onChange={({ currentTarget }) => onChange(currentTarget.value)} />
);

interface ServiceFilterProps {
  readonly value: string | undefined;
  readonly onChange: (service: string) => void;
}

export const ServiceFilter = ({ value = '', onChange }: ServiceFilterProps) => {
  const { data } = useQuery(consoleQuery);
  const services = [...new Set([...(data?.services ?? []), value])].filter((name) => name !== '');
  const choices = [{ value: '', label: 'All services' }, ...serviceChoices(services)];
  return <SelectField label="Service" data={choices} value={value} onChange={onChange} />;
};

/** A block of text that scrolls by itself. */
export const Payload = ({ label, children }: { readonly label: string; readonly children: string }) => (
  <Box pos="relative">
    <Code block tabIndex={0} role="group" aria-label={label} mah="28rem" style={{ overflow: 'auto' }}>
      {children}
    </Code>
    <Box pos="absolute" top={6} right={10}>
      <CopyIcon value={children} what={label.toLowerCase()} />
    </Box>
  </Box>
);

/** False for the services of a team, and until that is known. */
export const useHasOrders = (): boolean => {
  const { namespace = 'ordermill', services = [] } = useQuery(consoleQuery).data ?? {};
  return namespace === 'ordermill' && services.includes('order');
};

/** Outside the shop, a UUID is not the id of an order and has no short number. */
export const useSubjectName = (): ((subject: string) => string) => (useHasOrders() ? subjectName : String);

/** Leads to all events of a subject. */
export const Subject = ({ value }: { readonly value: string | null }) => {
  const nameOf = useSubjectName();
  return (
    value !== null && (
      <Anchor component={Link} to={journeyAddress(value)} size="sm" style={{ overflowWrap: 'break-word' }}>
        {nameOf(value)}
      </Anchor>
    )
  );
};

interface TableHeadProps {
  readonly head: readonly string[];
  /** The titles of the columns that are aligned to the right. */
  readonly numeric?: readonly string[];
}

export const TableHead = ({ head, numeric = [] }: TableHeadProps): ReactNode => (
  <Table.Thead>
    <Table.Tr>
      {head.map((title) => (
        <Table.Th key={title} {...(numeric.includes(title) && { ta: 'right' })}>
          {title}
        </Table.Th>
      ))}
    </Table.Tr>
  </Table.Thead>
);

interface RowsProps extends TableHeadProps, Pick<TableProps, 'verticalSpacing' | 'highlightOnHover' | 'children'> {
  readonly label: string;
  readonly minWidth?: number;
}

/** A table that scrolls sideways on a small screen. */
export const Rows = ({ label, head, numeric = [], minWidth = 720, children, ...look }: RowsProps): ReactNode => (
  <Table.ScrollContainer minWidth={minWidth} type="native" tabIndex={0} role="group" aria-label={label}>
    <Table verticalSpacing="sm" {...look}>
      <TableHead head={head} numeric={numeric} />
      <Table.Tbody>{children}</Table.Tbody>
    </Table>
  </Table.ScrollContainer>
);

/** A row of a table of names and values. */
export const Fact = ({ name, children }: { readonly name: string; readonly children: ReactNode }) => (
  <Table.Tr>
    <Table.Th scope="row" w="8rem" pl={0}>
      {name}
    </Table.Th>
    <Table.Td style={{ overflowWrap: 'anywhere' }}>{children}</Table.Td>
  </Table.Tr>
);

interface SearchFieldProps extends Pick<TextInputProps, 'label' | 'placeholder' | 'flex' | 'maw'> {
  readonly value: string | undefined;
  readonly onSearch: (text: string) => void;
}

/** Searches when the user presses Enter or leaves the field. */
export const SearchField = ({ value = '', onSearch, ...rest }: SearchFieldProps) => {
  const input = useRef<HTMLInputElement>(null);
  useEffect(() => {
    if (input.current) input.current.value = value;
  }, [value]);
  const search = (field: HTMLInputElement): void => {
    if (field.value.trim() !== value) onSearch(field.value.trim());
  };
  return (
    <TextInput
      {...rest}
      ref={input}
      type="search"
      maxLength={255}
      defaultValue={value}
      onBlur={({ currentTarget }) => search(currentTarget)}
      onKeyDown={({ key, currentTarget }) => key === 'Enter' && search(currentTarget)}
    />
  );
};

interface SectionTabProps {
  readonly section: 'shop' | 'ops';
  /** Empty for the first page of the section. */
  readonly path: string;
  /** For a tab that stands for several pages: whether the current page is one of them. */
  readonly isCurrentGroup?: boolean;
  readonly children: ReactNode;
}

/** A link to a page of a section. It is marked on that page and on those below it. */
export const SectionTab = ({ section, path, isCurrentGroup, children }: SectionTabProps): ReactNode => {
  const current = useLocation().pathname.split('/')[2] ?? '';
  const isCurrent = isCurrentGroup ?? path === current;
  return (
    <Button
      component={Link}
      to={`/${section}/${path}`}
      size="compact-md"
      fz="sm"
      flex="none"
      {...(isCurrent
        ? { variant: 'light', 'aria-current': isCurrentGroup ? 'true' : 'page' }
        : { variant: 'subtle', color: 'gray', c: 'dimmed' })}
    >
      {children}
    </Button>
  );
};
