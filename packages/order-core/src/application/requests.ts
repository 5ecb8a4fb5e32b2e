import { orderCalls } from '@ordermill/contracts/internal';
import { parseCall, parseInput } from '@ordermill/kernel';

/** What every command about an existing order names. The caller has checked that `requestedBy` may give the command. */
export interface OrderRequest {
  readonly orderId: string;
  /** A user or your service, such as `inventory`. The history of the order shows it as the actor. */
  readonly requestedBy: string;
  /** As `If-Match`: the command changes the order only at one of these versions. A repeat that changes nothing succeeds at any version. */
  readonly ifVersions?: readonly number[] | undefined;
}

/** Parcels and returns count from 1 within their order. */
export interface NumberedRequest extends OrderRequest {
  readonly number: number;
}

export type OptionalText = string | null | undefined;

export interface AddressInput {
  readonly name: string;
  readonly company?: OptionalText;
  readonly line1: string;
  readonly line2?: OptionalText;
  readonly city: string;
  readonly region?: OptionalText;
  readonly postalCode?: OptionalText;
  /** ISO 3166-1 alpha-2, such as `DE`. */
  readonly country: string;
  readonly phone?: OptionalText;
}

interface Route<Body> {
  readonly body?: Parameters<typeof parseInput<Body>>[0];
}

/** Validates a command as its route does. All fields beyond those of `OrderRequest` are the body. Throws `invalid_request`. */
export const parseRequest = <Body>(route: Route<Body>, input: OrderRequest): { request: OrderRequest; body: Body } => {
  const request = parseCall(orderCalls.change, input);
  const { orderId: _orderId, requestedBy: _requestedBy, ifVersions: _ifVersions, ...body } = input;
  if (!route.body) throw new TypeError('The route has no body.');
  return { request, body: parseInput(route.body, body) };
};

/** As `parseRequest`, for a command about one parcel or return. */
export const parseNumberedRequest = <Body>(
  route: Route<Body>,
  input: NumberedRequest,
): { request: OrderRequest; number: number; body: Body } => {
  const { number } = parseInput(orderCalls.numbered, input);
  const { number: _number, ...rest } = input;
  return { ...parseRequest(route, rest), number };
};
