import { Button, type ButtonProps, Group, NativeSelect, Text, Textarea, TextInput } from '@mantine/core';
import { useDisclosure } from '@mantine/hooks';
import {
  type ChangeEvent,
  type ClipboardEvent,
  type ReactNode,
  type SyntheticEvent,
  useImperativeHandle,
  useRef,
  useState,
} from 'react';
import { ApiProblem, isUnknown } from '../../api/request.js';
import { Confirm, Dialog, type OpenerProps } from '../../components/dialog.js';
import { toast } from '../../components/toasts.js';
import { oneLine } from '../../format/address.js';
import { type Choice, withValue } from '../../format/countries.js';
import { isErased } from '../../format/words.js';

export interface Field<Name extends string> {
  /** As in the body of the request, so that the server's errors show at the field. */
  readonly name: Name;
  readonly label: string;
  readonly description?: string | ((text: string) => string);
  /** The text when the dialog opens. */
  readonly value?: string | null | undefined;
  /** Unlike `value`, it may change while the dialog is open. The field follows it until the user types. */
  readonly suggestion?: string;
  readonly kind?: 'note' | 'amount' | 'short' | 'date';
  /** Its share of a row, as in CSS. By default, only short fields share a row. */
  readonly flex?: string;
  /** Makes the field a list. */
  readonly choices?: readonly Choice[];
  /** The error to show for a text, or null. `values` has the texts of all fields. */
  readonly check?: (text: string, values: Readonly<Partial<Record<string, string>>>) => string | null;
  /** Marks the field. By default it is required if `check` refuses an empty text. */
  readonly isRequired?: boolean;
  /** False hides the field. */
  readonly isOffered?: boolean;
}

const isRequired = (field: Field<string>): boolean => field.isRequired ?? Boolean(field.check?.('', {}));

/** Explains the asterisks. Screen readers say "required" at each field instead. */
export const RequiredLegend = (): ReactNode => (
  <Text size="xs" c="dimmed" mt="xs" aria-hidden>
    * Required
  </Text>
);

export const required = (text: string): string | null => (text.trim() === '' ? 'Fill this in' : null);

export const referenceField: Field<'reference'> = {
  name: 'reference',
  label: 'Reference',
  description: 'As on your bank statement. The customer can see it.',
  check: required,
};

/** An erased order takes no free text. */
export const noteField = ({ userId }: { readonly userId: string }): Field<'note'> => ({
  name: 'note',
  label: 'Note',
  description: 'Optional. Only admins see it.',
  kind: 'note',
  isOffered: !isErased(userId),
});

/** The part of a body with a note, if one was written. */
export const withNote = (note: string): { readonly note?: string } => (note.trim() === '' ? {} : { note });

/**
 * The value as it was when a dialog opened, and the function to call on opening. Pages reload their data all the time, but a form must act
 * on what its user has read.
 */
export const useAsOpened = <Value extends object>(current: Value): readonly [Value, () => void] => {
  const [opened, setOpened] = useState(current);
  return [opened, () => setOpened(current)];
};

interface FormProps<Name extends string, Body, Answer> {
  readonly fields?: readonly Field<Name>[];
  readonly act: string;
  readonly leave?: string;
  readonly isHarmful?: boolean;
  readonly failed: string;
  /** Belongs to the caller and outlives the dialog, so that the dialog still knows of a lost answer when it opens again. */
  readonly action: {
    readonly isPending: boolean;
    readonly error: Error | null;
    readonly variables: Body | undefined;
    readonly reset: () => void;
    readonly mutateAsync: (body: Body) => Promise<Answer>;
  };
  readonly toBody: (values: Readonly<Record<Name, string>>) => Body;
  readonly isPossible?: (values: Readonly<Record<Name, string>>) => boolean;
  /** The text of the toast. */
  readonly done?: (answer: Answer) => string;
  readonly children?: ReactNode;
}

interface FormDialogProps<Name extends string, Body, Answer> extends FormProps<Name, Body, Answer>, OpenerProps {
  /** The label of the button that opens the dialog. An open dialog stays when the button is no longer offered. */
  readonly label?: string | undefined;
  readonly isOffered?: boolean;
  readonly button?: Pick<ButtonProps, 'variant' | 'size'>;
  readonly title: string;
  readonly size?: 'md' | 'lg';
  readonly onOpen?: () => void;
}

/** A button, and the dialog with a form that it opens. */
export const FormDialog = <Name extends string, Body, Answer>(props: FormDialogProps<Name, Body, Answer>): ReactNode => {
  const { opener, label, isOffered = true, button = { size: 'xs' }, title, size = 'md', onOpen, ...form } = props;
  const [isOpen, { open, close }] = useDisclosure();
  const ask = (): void => {
    form.action.reset();
    if (!isUnknown(form.action.error)) onOpen?.();
    open();
  };
  useImperativeHandle(opener, () => ask);
  return (
    <>
      {isOffered && !opener && (
        <Button variant="default" {...button} onClick={ask}>
          {label}
        </Button>
      )}
      <Dialog opened={isOpen} onClose={close} title={title} size={size}>
        <Form {...form} onClose={close} />
      </Dialog>
    </>
  );
};

const Form = <Name extends string, Body, Answer>(
  props: FormProps<Name, Body, Answer> & { readonly onClose: () => void },
): ReactNode => {
  const { fields = [], action, toBody, isPossible = () => true, done, children, ...confirm } = props;
  const [texts, setTexts] = useState<Readonly<Record<string, string>>>(() =>
    Object.fromEntries(fields.flatMap(({ name, value }) => (value ? [[name, oneLine(value)]] : []))),
  );
  const values = Object.fromEntries(fields.map(({ name, suggestion = '' }) => [name, texts[name] ?? suggestion])) as Record<
    Name,
    string
  >;
  const [isChecked, setChecked] = useState(false);
  const form = useRef<HTMLFormElement>(null);
  const offered = fields.filter(({ isOffered = true }) => isOffered);
  const refused = action.error instanceof ApiProblem ? action.error.fields : {};
  const send = (body: Body): void => {
    const succeeded = (answer: Answer): void => {
      confirm.onClose();
      if (done) toast(done(answer));
    };
    // A failure shows as the error of the action.
    action.mutateAsync(body).then(succeeded, () => undefined);
  };
  const submit = (event?: SyntheticEvent): void => {
    event?.preventDefault();
    if (isUnknown(action.error)) return send(action.variables as Body);
    setChecked(true);
    // A half-typed date has an empty value, and only the browser can tell it from no date.
    const invalidDate = form.current?.querySelector<HTMLInputElement>('[type=date]:invalid');
    invalidDate?.reportValidity();
    if (invalidDate) return;
    if (action.isPending || !isPossible(values) || offered.some(({ name, check }) => check?.(values[name], values))) return;
    send(toBody(values));
  };
  const change = (name: Name, text: string): void => {
    if (action.error) action.reset();
    setTexts({ ...texts, [name]: text });
  };
  const errorAt = ({ name, label, check }: Field<Name>): string | undefined =>
    (isChecked ? check?.(values[name], values) : null) ?? (refused[name] && `${label} ${refused[name]}`);
  return (
    <form ref={form} onSubmit={submit} noValidate>
      <Confirm
        {...confirm}
        isPossible={isPossible(values)}
        action={{ isPending: action.isPending, error: offered.some(({ name }) => name in refused) ? null : action.error }}
        onAct={() => submit()}
      >
        {children}
        <Group gap="sm" mt="sm" align="flex-start">
          {offered.map((field) => (
            <FieldInput
              key={field.name}
              field={field}
              value={values[field.name]}
              error={errorAt(field)}
              onChange={(text) => change(field.name, text)}
            />
          ))}
        </Group>
        {offered.some(isRequired) && <RequiredLegend />}
      </Confirm>
      {/* Enter in a field presses this button. */}
      <input type="submit" hidden />
    </form>
  );
};

interface FieldInputProps {
  readonly field: Field<string>;
  readonly value: string;
  readonly error: string | undefined;
  readonly onChange: (text: string) => void;
}

export const FieldInput = ({ field, value, error, onChange }: FieldInputProps): ReactNode => {
  const { label, description, kind, flex, choices } = field;
  const paste = (event: ClipboardEvent<HTMLInputElement>): void => {
    const { currentTarget: input, clipboardData } = event;
    const pasted = clipboardData.getData('text/plain');
    if (oneLine(pasted) === pasted.trim()) return;
    event.preventDefault();
    input.setRangeText(oneLine(pasted), input.selectionStart ?? 0, input.selectionEnd ?? 0, 'end');
    onChange(input.value);
  };
  const shared = {
    label,
    description: typeof description === 'function' ? description(value) : description,
    flex: flex ?? (kind === 'short' ? '1 1 130px' : '1 1 100%'),
    required: isRequired(field),
    autoComplete: 'off',
    'data-autofocus': true,
    value,
    error,
    errorProps: { role: 'alert' },
    onChange: ({ currentTarget }: ChangeEvent<HTMLInputElement | HTMLTextAreaElement | HTMLSelectElement>): void =>
      onChange(currentTarget.value),
  };
  // The browser's own list can be searched by typing, and on a phone it opens the system's picker.
  if (choices) return <NativeSelect {...shared} data={withValue(choices, value)} />;
  if (kind === 'note') return <Textarea {...shared} rows={3} />;
  if (kind === 'date') return <TextInput {...shared} type="date" max="9999-12-31" />;
  return <TextInput {...shared} inputMode={kind === 'amount' ? 'decimal' : 'text'} onPaste={paste} />;
};
