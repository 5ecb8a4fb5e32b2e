import { Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { TypeOrmModule } from '@nestjs/typeorm';
import { fromTypeOrm } from '@ordermill/eventing/typeorm';
import { EventingModule } from '@ordermill/nest';
import { DataSource } from 'typeorm';
import { Reward, RewardsController } from './rewards.js';

@Module({
  imports: [
    // `synchronize` creates the table of this example. Use migrations in your service.
    TypeOrmModule.forRoot({ type: 'postgres', url: process.env.DATABASE_URL, entities: [Reward], synchronize: true }),
    EventingModule.forRootAsync({
      inject: [DataSource],
      useFactory: (dataSource: DataSource) => ({
        service: 'rewards',
        database: fromTypeOrm(dataSource),
        broker: process.env.AMQP_URL ?? 'postgres',
      }),
    }),
  ],
  controllers: [RewardsController],
})
class AppModule {}

const app = await NestFactory.create(AppModule);
app.enableShutdownHooks();
await app.listen(process.env.PORT ?? 8103);
