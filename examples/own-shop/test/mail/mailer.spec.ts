import assert from 'node:assert/strict';
import { expect } from 'chai';
import sinon from 'sinon';
import { type Mail, SmtpMailer } from '../../src/mail/mailer.js';
import { TestSmtpServer } from './smtp-server.js';

describe('SmtpMailer', () => {
  const server = new TestSmtpServer();
  const mail: Mail = { id: 'event-1', email: 'ada@example.org', name: 'Ada', subject: 'On its way', text: 'It has left.' };
  let mailer: SmtpMailer;

  before(async () => {
    mailer = new SmtpMailer(await server.start(), 'orders@shop.example.org');
  });
  afterEach(() => {
    server.reset();
    sinon.restore();
  });
  after(() => server.stop());

  it('gives a repeated mail the same Message-ID', async () => {
    await mailer.send(mail);
    await mailer.send(mail);
    expect(server.mails.map(({ messageId }) => messageId)).to.deep.equal(Array(2).fill('<event-1@shop.example.org>'));
  });

  const names = {
    'a second address': 'Ada" <eve@example.org>, "Eve',
    'a line break': 'Ada\r\nBcc: eve@example.org\r\n.\r\n',
    'HTML and accents': '<b>Zoë</b> & Söhne',
  };
  for (const [content, name] of Object.entries(names))
    it(`keeps a name with ${content} as text`, async () => {
      await mailer.send({ ...mail, name });
      const [received] = server.mails;
      expect(received?.recipients).to.deep.equal(['ada@example.org']);
      expect(received?.to?.map(({ address }) => address)).to.deep.equal(['ada@example.org']);
      expect(received?.bcc).to.equal(undefined);
      expect(received?.html).to.equal(undefined);
      expect(received?.text).to.equal(`Hello ${name.replaceAll('\r', '')},\n\nIt has left.\n`);
    });

  it('keeps a line break in a subject from starting another header', async () => {
    await mailer.send({ ...mail, subject: 'Tea\r\nReply-To: eve@example.org' });
    expect(server.mails[0]?.subject).to.equal('Tea Reply-To: eve@example.org');
    expect(server.mails[0]?.replyTo).to.equal(undefined);
  });

  it('does not read an address with a comma as a list', async () => {
    const warn = sinon.stub(console, 'warn');
    await mailer.send({ ...mail, email: 'root,ada@example.org' });
    expect(server.mails).to.deep.equal([]);
    expect(warn.args.join()).to.contain('address is wrong');
  });

  it('gives up on an address that does not exist, and keeps the address out of the log', async () => {
    const warn = sinon.stub(console, 'warn');
    server.refusal = { code: 550, text: '5.1.1 <ada@example.org>: no such user' };
    await mailer.send(mail);
    expect(warn.args.join()).to.contain('was not sent').and.not.contain('ada@');
  });

  it('rejects after other refusals, so that the mail is not lost', async () => {
    server.refusal = { code: 550, text: '5.7.1 relaying denied' };
    await assert.rejects(mailer.send(mail), /relaying denied/);
  });
});
