import { Module } from '@nestjs/common';
import { TerminusModule } from '@nestjs/terminus';
import { TypeOrmModule } from '@nestjs/typeorm';
import { fromTypeOrm } from '@ordermill/eventing/typeorm';
import { EventingModule } from '@ordermill/nest';
import { DataSource } from 'typeorm';
import { Account, Accounts } from './accounts.js';
import { Health } from './health.js';
import { Mail, Mailer } from './mail.js';
import { Signups } from './signups.js';
import { restoreTenant, tenants } from './tenants.js';

@Module({
  imports: [
    // `synchronize` creates the table of this example. Use migrations in your service.
    TypeOrmModule.forRoot({ type: 'postgres', url: process.env.DATABASE_URL, entities: [Account], synchronize: true }),
    TypeOrmModule.forFeature([Account]),
    TerminusModule,
    EventingModule.forRootAsync({
      inject: [DataSource],
      useFactory: (dataSource: DataSource) => ({
        service: 'accounts',
        database: fromTypeOrm(dataSource),
        broker: process.env.AMQP_URL ?? 'postgres',
        consume: process.env.ROLE !== 'web',
        extensions: () => ({ tenant: tenants.getStore() }),
        middleware: [restoreTenant],
      }),
    }),
  ],
  controllers: [Health],
  providers: [Accounts, Mail, Mailer, Signups],
})
export class AppModule {}
