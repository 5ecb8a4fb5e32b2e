import { Controller, Get } from '@nestjs/common';
import { HealthCheck, HealthCheckService } from '@nestjs/terminus';
import { EventingHealthIndicator } from '@ordermill/nest';

@Controller('health')
export class Health {
  constructor(
    private readonly health: HealthCheckService,
    private readonly eventing: EventingHealthIndicator,
  ) {}

  @Get()
  @HealthCheck()
  check() {
    return this.health.check([() => this.eventing.isHealthy('eventing')]);
  }
}
