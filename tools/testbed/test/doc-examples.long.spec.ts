import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect } from 'chai';
import ts from 'typescript';

const root = fileURLToPath(new URL('../../../../', import.meta.url));
const read = (path: string): string => readFileSync(join(root, path), 'utf8');

/** What an `@example` may use without declaring it. The imports come from the built packages, as they do for users. */
const scope = `
  import { randomInt, randomUUID } from 'node:crypto';
  import { defineEvent, type ShippingAddress } from '@ordermill/contracts';
  import { createEventing, type DatabaseClient, type Eventing } from '@ordermill/eventing';
  import { fromPg } from '@ordermill/eventing/pg';
  import { Clock, DomainError, IdGenerator } from '@ordermill/kernel';
  import { CancelOrder, FulfilOrder, ManageOrder, orderModule, OrderPolicy, PlaceOrder, ReadOrders, Timeline } from '@ordermill/order-core';
  import { PaymentGateway, paymentModule, PaymentProviders, ReadPayments, RefundPayment, SyncPayment } from '@ordermill/payment-core';
  import type { GatewayCheckout, GatewayRefund, PageState, PaymentPages, RefundOutcome } from '@ordermill/payment-core';
  import { gatewaySuite } from '@ordermill/payment-core/testing';
  import { defineTypeOrmService, extendService, readServices, runService, startServices, TypeOrmUnitOfWork } from '@ordermill/service-kit';
  import type { EmbeddedServices, Logger, ServiceModule, TypeOrmService } from '@ordermill/service-kit';
  import { runStandalone } from '@ordermill/standalone';
  import { startTestShop } from '@ordermill/standalone/testing';
  import { ReadVouchers, type SentOrder, VoucherCodes, voucherModule, VoucherPolicy, VoucherRule } from '@ordermill/voucher-core';
  import { GrantVoucher, VoucherPolicyTimeout, VoucherReports } from '@ordermill/voucher-core';
  import type Koa from 'koa';
  import type pg from 'pg';
  import type { EntitySchema, MigrationInterface } from 'typeorm';
  import { z } from 'zod';

  // A service that uses the library.
  declare const pool: pg.Pool;
  declare const tx: pg.PoolClient;
  declare const database: DatabaseClient<pg.PoolClient>;
  declare const eventing: Eventing<pg.PoolClient>;

  // A shop of the user's own.
  declare const app: Koa;
  declare const shop: EmbeddedServices;
  declare const get: EmbeddedServices['get'];
  declare const log: Logger;
  declare const orderId: string;
  declare const user: { id: string } | undefined;
  declare const ticket: { id: string };
  declare const payments: ServiceModule;
  declare const inventory: TypeOrmService;
  declare const Sale: EntitySchema<{ orderId: string; amount: string }>;
  declare const CreateSales1770000000000: new () => MigrationInterface;

  // An invented payment provider.
  declare const paywell: {
    url: string;
    key: string;
    createPayment(checkout: GatewayCheckout, options: { idempotencyKey: string }): Promise<object>;
    getPayment(id: string): Promise<object>;
    cancelPayment(id: string): Promise<object>;
    refund(reference: string, amount: string, options: { idempotencyKey: string }): Promise<RefundOutcome>;
    chargesOf(orderId: string): string[];
    refundsOf(reference: string): string[];
  };
  declare const stateOf: (payment: object) => PageState;
  declare const PaywellGateway: new (url: string, key: string) => PaymentGateway;
  declare const syncPayment: SyncPayment;
  declare const body: Buffer;
  declare const signature: string;
  declare const verifiedEvent: (body: Buffer, signature: string) => { id: string; metadata: { orderId: string; checkoutId: string } };
  declare const it: (title: string, test: () => unknown) => void;
`;

interface Example {
  /** The file that contains the example. */
  readonly path: string;
  readonly program: string;
}

const packages = readdirSync(join(root, 'packages')).filter((name) => existsSync(join(root, 'packages', name, 'src')));

const readCommentExamples = (): readonly Example[] => {
  const examples: Example[] = [];
  for (const name of packages) {
    const files = readdirSync(join(root, 'packages', name, 'src'), { recursive: true, encoding: 'utf8' });
    for (const file of files.filter((candidate) => candidate.endsWith('.ts'))) {
      const path = `packages/${name}/src/${file}`;
      for (const [, lines = ''] of read(path).matchAll(/\* @example\n([^]*?)(?=\* @\w+|\*\/)/g)) {
        // In a block of its own, an example can declare a name that the scope has too.
        examples.push({ path, program: `${scope}\n{\n${lines.replaceAll(/^ *\* ?/gm, '')}\n}` });
      }
    }
  }
  return examples;
};

/** The packages' READMEs are compiled with the packed packages, in packed/installed-packages.release.spec.ts. */
const readReadmeExamples = (): readonly Example[] =>
  [...read('README.md').matchAll(/^```ts\n([^]*?)^```$/gm)].map(([, program = '']) => ({ path: 'README.md', program }));

/** Type-checks the examples as files of one program, without writing them. Returns the errors. */
const compile = (examples: readonly Example[]): readonly string[] => {
  const files = new Map(examples.map((example, index) => [join(root, `example-${index}.mts`), example]));
  const options: ts.CompilerOptions = {
    module: ts.ModuleKind.NodeNext,
    target: ts.ScriptTarget.ES2023,
    lib: ['lib.es2023.d.ts'],
    types: ['node'],
    strict: true,
    noImplicitOverride: true,
    skipLibCheck: true,
  };
  const host = ts.createCompilerHost(options);
  host.getCurrentDirectory = () => root;
  host.readFile = (name) => files.get(name)?.program ?? ts.sys.readFile(name);
  const program = ts.createProgram([...files.keys()], options, host);

  const errors: string[] = [];
  for (const [name, { path }] of files) {
    const file = program.getSourceFile(name);
    for (const { messageText } of [...program.getSyntacticDiagnostics(file), ...program.getSemanticDiagnostics(file)])
      errors.push(`${path}: ${ts.flattenDiagnosticMessageText(messageText, '\n')}`);
  }
  return errors;
};

describe('The examples in doc comments and in the README', () => {
  it('compile against the public types', () => {
    const examples = [...readCommentExamples(), ...readReadmeExamples()];
    expect(examples.map(({ path }) => path)).to.include.members(['README.md', 'packages/eventing/src/eventing.ts']);

    // This one must fail, or the types were not really checked.
    const wrong = { path: 'wrong', program: `${scope}\nawait eventing.resume(7);` };
    expect(compile([...examples, wrong])).to.deep.equal([
      "wrong: Argument of type 'number' is not assignable to parameter of type 'string'.",
    ]);
  }).timeout(120_000);
});
