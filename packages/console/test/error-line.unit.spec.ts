import { errorTextOf } from '@ordermill/eventing/internal';
import { expect } from 'chai';
import { z } from 'zod';
import { toErrorLine } from '../src/error-line.js';

const prismaError = `PrismaClientKnownRequestError: 
Invalid \`tx.customer.create()\` invocation in
/srv/app/dist/handlers/register-customer.js:12:21

  11 export const register = async ({ data }, tx) => {
→ 12   await tx.customer.create(
Unique constraint failed on the fields: (\`email\`)`;

describe('the line of an error in a list', () => {
  it('is its first line and its cause', () => {
    expect(toErrorLine('Error: 502\r\n<html>\n(caused by Error: read ECONNRESET)')).to.equal(
      'Error: 502 (caused by Error: read ECONNRESET)',
    );
  });

  it('has the field and the message of each issue of a ZodError', () => {
    const { error } = z.object({ email: z.string(), items: z.array(z.int().min(1)) }).safeParse({ items: [0] });
    expect(toErrorLine(`ZodError: ${error?.message}`, 200)).to.equal(
      'ZodError: email: Invalid input: expected string, received undefined; items.0: Too small: expected number to be >=1',
    );
  });

  it('has the first field of a ZodError that was stored without its middle', () => {
    const { error } = z.object({ items: z.array(z.string()) }).safeParse({ items: Array.from({ length: 100 }, () => 1) });
    expect(toErrorLine(errorTextOf(`ZodError: ${error?.message}`))).to.match(/^ZodError: items\.0: Invalid input.*items\.99: /);
  });

  it('has the field of a ZodError that another error quotes, or has as its cause', () => {
    const { error } = z.object({ size: z.enum(['S', 'M']) }).safeParse({});
    const issue = 'size: Invalid option: expected one of "S"|"M"';
    expect(toErrorLine(`Error: ${error?.message} in order 42`)).to.equal(`Error: ${issue} in order 42`);
    const oneLine = error?.message.replaceAll(/\s+/g, ' ');
    expect(toErrorLine(`Error: bad order\n(caused by ZodError: ${oneLine})`)).to.equal(
      `Error: bad order (caused by ZodError: ${issue})`,
    );
  });

  it('has the field of an issue whose message comes first', () => {
    const issues = [
      { message: 'too short', path: ['name'] },
      { path: ['age'], message: 'too low' },
    ];
    expect(toErrorLine(`ZodError: ${JSON.stringify(issues, null, 2)}`)).to.equal('ZodError: name: too short; age: too low');
  });

  it('has only the message of an issue without a field', () => {
    const { error } = z.string().safeParse(1);
    expect(toErrorLine(`ZodError: ${error?.message}`)).to.equal('ZodError: Invalid input: expected string, received number');
  });

  it('keeps a JSON list that is not from Zod', () => {
    expect(toErrorLine(`Error: ${JSON.stringify([{ status: 502 }], null, 2)}`)).to.equal('Error: [ "status": 502');
  });

  it('has the reason at the end of a long message or cause', () => {
    const reason = 'duplicate key value violates unique constraint "invoices_pkey"';
    const knexError = `error: insert into "invoices" (${'"line", '.repeat(50)}) - ${reason}`;
    expect(toErrorLine(knexError))
      .to.match(/^error: insert into "invoices"/)
      .and.include(reason)
      .and.have.length(120);
    expect(toErrorLine(`Error: not stored\n(caused by ${knexError})`)).to.include('unique constraint "invoices_pkey"');
  });

  it('has the last line of an error of Prisma', () => {
    expect(toErrorLine(prismaError)).to.match(
      /^PrismaClientKnownRequestError: .*… Unique constraint failed on the fields: \(`email`\)$/,
    );
  });

  it('has the properties of a plain object', () => {
    expect(toErrorLine("{\n  status: 502,\n  body: 'Bad gateway'\n}")).to.equal("status: 502, body: 'Bad gateway'");
    expect(toErrorLine('{}')).to.equal('{}');
  });

  it('keeps the cause of a long error, and the limit', () => {
    const line = toErrorLine(`Error: ${'x'.repeat(500)}\n(caused by Error: read ETIMEDOUT)`);
    expect(line)
      .to.match(/^Error: x+… \(caused by Error: read ETIMEDOUT\)$/)
      .and.have.length(120);
  });

  it('cuts no emoji in half', () => {
    expect(toErrorLine('📦'.repeat(20), 4)).to.equal('📦…📦📦');
  });
});
