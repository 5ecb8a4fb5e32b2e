import { Injectable } from '@nestjs/common';
import { type CloudEvent, type DeadLetterContext, PermanentError } from '@ordermill/eventing';
import { expect } from 'chai';
import { Consumer, Handle, HandleDeadLetter } from '../src/index.js';
import { Applications, eventingOf } from './support.js';

describe('A class with the options of a job queue', () => {
  const apps = new Applications();

  it('is told about its dead letters, and has its jobs tracked', async () => {
    const failed: { id: string; error: string }[] = [];

    @Injectable()
    @Consumer('convert', { group: { by: 'subject', concurrency: 1 }, priorityBy: 'priority', trackJobs: true })
    class Converter {
      @Handle('order.sent')
      convert(): void {
        throw new PermanentError('corrupt file');
      }

      @HandleDeadLetter()
      fail({ id }: CloudEvent, _tx: unknown, { error }: DeadLetterContext): void {
        failed.push({ id, error });
      }
    }

    const app = await apps.start({ providers: [Converter] });
    await apps.handle(app, 'order.sent');
    expect(failed.map(({ error }) => error)).to.deep.equal(['corrupt file']);
    expect(await eventingOf(app).getJob({ consumer: 'convert', eventId: failed[0]?.id ?? '' })).to.include({ state: 'failed' });
  });
});
