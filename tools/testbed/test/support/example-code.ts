import { join, relative } from 'node:path';
import ts from 'typescript';

/** What a piece of example code may use without declaring it. The imports come from the built packages, as they do for users. */
export const scope = `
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

export interface CompileError {
  readonly file: string;
  readonly position: number | undefined;
  readonly code: number;
  readonly message: string;
}

/** Type-checks files, given by their paths below `root`, as one program. It does not write them. */
export const compile = (root: string, sources: ReadonlyMap<string, string>): readonly CompileError[] => {
  const files = new Map([...sources].map(([path, text]) => [join(root, path), text]));
  const options: ts.CompilerOptions = {
    module: ts.ModuleKind.NodeNext,
    target: ts.ScriptTarget.ES2023,
    lib: ['lib.es2023.d.ts'],
    types: ['node'],
    strict: true,
    noImplicitOverride: true,
    skipLibCheck: true,
    allowJs: true,
    checkJs: true,
    experimentalDecorators: true,
  };
  const host = ts.createCompilerHost(options);
  host.getCurrentDirectory = () => root;
  host.readFile = (name) => files.get(name) ?? ts.sys.readFile(name);
  host.fileExists = (name) => files.has(name) || ts.sys.fileExists(name);
  host.directoryExists = () => true;
  const program = ts.createProgram(
    [...files.keys()].filter((name) => !name.endsWith('.json')),
    options,
    host,
  );
  return program.getRootFileNames().flatMap((name) => {
    const source = program.getSourceFile(name);
    return [...program.getSyntacticDiagnostics(source), ...program.getSemanticDiagnostics(source)].map((error) => ({
      file: relative(root, name),
      position: error.start,
      code: error.code,
      message: ts.flattenDiagnosticMessageText(error.messageText, '\n'),
    }));
  });
};
