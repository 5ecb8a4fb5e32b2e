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

  it('has the message of a ZodError', () => {
    const { error } = z.object({ email: z.string() }).safeParse({});
    expect(toErrorLine(`ZodError: ${error?.message}`)).to.match(
      /^ZodError: .* "Invalid input: expected string, received undefined"$/,
    );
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
    expect(toErrorLine('📦'.repeat(20), 4)).to.equal('📦📦📦…');
  });
});
