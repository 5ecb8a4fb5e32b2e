// The only place where the command line takes facts out of sentences. It may be talking to a console of release 0.8.0, which sends a problem
// or an error as just a code and a message. One code covers several causes there, so only the message tells them apart.

/** Reads "RabbitMQ cannot be reached: …" or "RabbitMQ denied access: …", and "No database can be read: …". */
export const classifyFailure = (message: string): 'broker_unavailable' | 'database_unavailable' | 'request_failed' => {
  if (message.startsWith('RabbitMQ ')) return 'broker_unavailable';
  if (message.startsWith('No database can be read')) return 'database_unavailable';
  return 'request_failed';
};

/** Tells "RabbitMQ cannot be reached: …" from other messages with the same code, such as "RabbitMQ denied access: …". */
export const isBrokerDown = ({ code, message }: { readonly code: string; readonly message: string }): boolean =>
  code === 'broker_unavailable' && message.startsWith('RabbitMQ cannot be reached');

/** Takes REASON from "It cannot write to its database: REASON. Check PostgreSQL." or "No database can be read: REASON. (503)". */
export const parseDatabaseError = (message: string): string => /: (.*?)\.(?: Check .*| \(\d+\))?$/s.exec(message)?.[1] ?? message;

/** Whether a request failed with the message of a listed problem. The client adds the status, as in "RabbitMQ cannot be reached: … (503)". */
export const repeatsProblem = (failure: { readonly message: string }, problem: { readonly message: string }): boolean =>
  failure.message.startsWith(problem.message);
