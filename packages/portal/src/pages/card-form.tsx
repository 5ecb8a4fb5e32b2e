import { Alert, Button, Group, Stack, Text, TextInput } from '@mantine/core';
import { useForm } from '@mantine/form';
import type { CardDetails } from '../api/orders.js';
import type { usePayByCard } from '../api/payments.js';
import { ApiProblem, isUnknown } from '../api/request.js';
import { useSession } from '../api/session.js';
import { NoAnswer, useFirstFocus } from '../components/dialog.js';
import { cardProblems, declineText, formatCardNumber, formatExpiry, formatSecurityCode } from '../format/card.js';
import { showMoney } from '../format/money.js';

interface CardFormProps {
  /** Outlives the dialog, so that the dialog still knows of a lost answer when it opens again. */
  readonly paying: ReturnType<typeof usePayByCard>;
  readonly due: string;
  readonly currency: string;
  readonly onPaid: () => void;
}

export const CardForm = ({ paying, due, currency, onPaid }: CardFormProps) => {
  const first = useFirstFocus();
  const { mode } = useSession();
  const { mutate: pay, isPending, error } = paying;
  const form = useForm<CardDetails>({ initialValues: { number: '', expiry: '', cvt: '' }, validate: cardProblems });

  const field = (name: keyof CardDetails, format: (text: string) => string) => ({
    ...form.getInputProps(name),
    inputMode: 'numeric' as const,
    required: true,
    onChange: ({ currentTarget }: { readonly currentTarget: HTMLInputElement }) =>
      // In the middle of the text, formatting would move the cursor to the end.
      form.setFieldValue(
        name,
        currentTarget.selectionEnd === currentTarget.value.length ? format(currentTarget.value) : currentTarget.value,
      ),
  });

  const submit = ({ number, expiry, cvt }: CardDetails): void =>
    pay(
      { creditCardDetails: { number: formatCardNumber(number), expiry: formatExpiry(expiry), cvt } },
      {
        onSuccess: onPaid,
        onError: (problem) => problem instanceof ApiProblem && form.setErrors(fieldErrors(problem)),
      },
    );

  if (isUnknown(error)) return <NoAnswer action={paying} onRetry={() => submit(form.values)} />;
  return (
    <form noValidate onSubmit={form.onSubmit(submit)}>
      <Stack>
        <TextInput
          label="Card number"
          placeholder="1234 5678 9012 3456"
          autoComplete="cc-number"
          data-autofocus
          ref={first}
          {...field('number', formatCardNumber)}
        />
        <Group grow align="flex-start">
          <TextInput label="Expiry" placeholder="MM/YY" autoComplete="cc-exp" {...field('expiry', formatExpiry)} />
          <TextInput label="Security code" placeholder="CVC" autoComplete="cc-csc" {...field('cvt', formatSecurityCode)} />
        </Group>
        {error && <PaymentError error={error} />}
        <Button type="submit" size="md" loading={isPending} fullWidth>
          {error ? 'Try again: pay' : 'Pay'} {showMoney(due, currency)}
        </Button>
        {mode === 'static' && (
          <Text size="sm" c="dimmed">
            Test cards: <code>4242 4242 4242 4242</code> pays, <code>4000 0000 0000 0002</code> is declined. Use any future date
            and any code.
          </Text>
        )}
      </Stack>
    </form>
  );
};

const fieldErrors = ({ fields }: ApiProblem): Record<string, string> =>
  Object.fromEntries(Object.entries(fields).map(([path, message]) => [path.replace('creditCardDetails.', ''), message]));

const PaymentError = ({ error }: { readonly error: Error }) => {
  const decline = error instanceof ApiProblem ? declineText(error.code) : undefined;
  return (
    <Alert color="red" role="alert" title={decline ? 'The card was not charged' : 'The payment failed'}>
      {decline ?? error.message}
    </Alert>
  );
};
