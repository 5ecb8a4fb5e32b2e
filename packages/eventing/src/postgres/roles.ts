import { runWithoutRows, type Statement } from '../core/database-client.js';
import type { HandlerTransaction } from './transactions.js';

/**
 * Runs a step of the library after a handler, with the role that the transaction began with. The handler may have taken a role without rights in
 * the schema `eventing`, and its deferred triggers need that role again.
 */
export const withRole = async <Tx>(
  transaction: HandlerTransaction<Tx>,
  role: string,
  step: (transaction: HandlerTransaction<Tx>) => Promise<unknown>,
): Promise<void> => {
  const ofHandler = await switchRole(transaction, role);
  await step(transaction);
  if (ofHandler !== role) await switchRole(transaction, ofHandler);
};

/**
 * Like the first half of `withRole`, for a step that is sent together with COMMIT, so that no answer can be read. The handler's role
 * is kept in the setting `eventing.handler_role`, from which the step itself restores it.
 */
export const leaveHandlerRole = (role: string): Statement => ({
  name: 'leave-handler-role',
  text: runWithoutRows(`case when current_setting('role') = $1::text then ''
    else concat(set_config('eventing.handler_role', current_setting('role'), true), set_config('role', $1::text, true)) end`),
  values: [role],
});

/** Switches to a role until the transaction ends. Resolves with the previous role. */
const switchRole = async <Tx>(transaction: HandlerTransaction<Tx>, role: string): Promise<string> => {
  const [row] = await transaction.query<{ earlier: string }>({
    name: 'switch-role',
    text: `select earlier, case when earlier <> $1::text then set_config('role', $1::text, true) end as role
           from (select current_setting('role') as earlier offset 0) setting`,
    values: [role],
  });
  return row?.earlier ?? role;
};
