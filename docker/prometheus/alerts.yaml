# Alerts for Ordermill and for other services that use its service kit. The test of these rules is alerts.test.yaml.
groups:
  - name: ordermill
    rules:
      - alert: ProgramDown
        expr: up{job="ordermill"} == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} does not answer'
          description: Read the log of the program, and start it again. Its events wait until then.

      - alert: NoEventsReceived
        expr: max by (service, consumer) (ordermill_consumer_attached) == 0 unless on (service, consumer) ordermill_consumer_paused == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: No instance of {{ $labels.service }}{{ with $labels.consumer }} (consumer {{ . }}){{ end }} receives events
          description: Check that RabbitMQ runs, and that the service can connect to it. Its events wait until then.

      # A service that cannot read its database has no value for this.
      - alert: NoDatabase
        expr: max by (service) (ordermill_consumer_attached) unless on (service) ordermill_relay_lag_seconds
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.service }} cannot read its database'
          description: Check that PostgreSQL runs, and that the service can connect to it. Its events wait until then.

      - alert: EventsNotPublished
        expr: max by (service) (ordermill_relay_lag_seconds) > 30
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: An event of {{ $labels.service }} has waited {{ $value | humanizeDuration }} to be published
          description: Check that RabbitMQ runs and accepts messages. It accepts none when its disk or memory is full.

      - alert: QueueTooLong
        expr: max by (service, consumer) (ordermill_queue_messages) > 1000
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value }} messages wait for {{ $labels.service }}{{ with $labels.consumer }} (consumer {{ . }}){{ end }}'
          description: Look for errors in the log of the service. If there are none, add replicas.

      - alert: NewDeadLetters
        expr: sum by (service, consumer) (increase(ordermill_messages_total{outcome="park"}[10m])) > 0
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.service }}{{ with $labels.consumer }} (consumer {{ . }}){{ end }} could not handle some messages'
          description: Run `ordermill dead-letters groups` to see why. Fix the cause, then redrive them.
          runbook: docs/guides/operating/dead-letters.md

      - alert: SubjectsHeld
        expr: max by (service, consumer) (ordermill_held_subjects) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'Subjects that {{ $labels.service }}{{ with $labels.consumer }} (consumer {{ . }}){{ end }} holds back: {{ $value }}'
          description: Run `ordermill consumers held` to see what holds them. A redrive or discard of its dead letter frees a subject.
          runbook: docs/guides/operating/dead-letters.md#held-subjects

      - alert: ConsumerPaused
        expr: max by (service, consumer) (ordermill_consumer_paused) == 1
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.service }}{{ with $labels.consumer }} (consumer {{ . }}){{ end }} has been paused for an hour'
          description: Its events, timers and schedules wait. Run `ordermill consumers` to see when the pause ends, or resume it.
          runbook: docs/guides/operating/monitor-a-system.md#pause-a-consumer

      - alert: ScheduleLate
        expr: |
          time() - max by (service, consumer, schedule) (ordermill_schedule_next_run_timestamp_seconds) > 300
            unless on (service, consumer) ordermill_consumer_paused == 1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: The schedule {{ $labels.schedule }} of {{ $labels.service }} is {{ $value | humanizeDuration }} late
          description: Run `ordermill schedules`. Its last run may not have ended, or its consumer has no free place.
          runbook: docs/guides/operating/monitor-a-system.md#schedules-and-timers

      - alert: EventsUnrouted
        expr: sum by (service) (increase(ordermill_unrouted_events_total[10m])) > 0
        labels: { severity: warning }
        annotations:
          summary: 'Events of {{ $labels.service }} reached no queue'
          description: If a subscriber was missing, start it. `ordermill status` shows the command that sends them again.
          runbook: docs/guides/operating/monitor-a-system.md

      - alert: ServiceProblem
        expr: max by (service, code) (ordermill_problems) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.service }} reports {{ $labels.code }}'
          description: Run `ordermill status`, and read the log of the service.
          runbook: docs/guides/operating/monitor-a-system.md

      - alert: EventsLost
        expr: max by (consumer, problem) (ordermill_lost_events) > 0
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.consumer }} has the problem {{ $labels.problem }}'
          description: RabbitMQ lost events, or a database went back in time. Run `ordermill status`, which prints the remedy.
          runbook: docs/guides/operating/lost-events.md

      - alert: HandlersFailing
        expr: max by (consumer) (ordermill_failing_events) > 0
        labels: { severity: warning }
        annotations:
          summary: 'Events on which {{ $labels.consumer }} has been failing for five minutes: {{ $value }}'
          description: They will be retried. Run `ordermill retries list` for their errors.
          runbook: docs/guides/operating/dead-letters.md

      - alert: RefundsStopped
        expr: max(ordermill_payment_cases{kind="refund"}) > 0
        labels: { severity: critical }
        annotations:
          summary: 'Refunds that have stopped: {{ $value }}'
          description: Customers wait for their money. The portal lists the orders under Shop, Today. Repeat each refund, or record that it was paid in another way.
          runbook: docs/guides/shop/refunds.md#stopped-refunds

      - alert: DisputesOpen
        expr: max(ordermill_payment_cases{kind="dispute"}) > 0
        labels: { severity: warning }
        annotations:
          summary: 'Open disputes: {{ $value }}'
          description: The portal lists the orders under Shop, Today. Answer each dispute at the payment gateway before its deadline, and close the case of each one that has ended.
          runbook: docs/guides/shop/refunds.md#disputes

      - alert: GoodsSentUnpaid
        expr: max(ordermill_payment_cases{kind="payment"}) > 0
        labels: { severity: warning }
        annotations:
          summary: 'Orders that were sent but are not paid: {{ $value }}'
          description: Their payment was withdrawn. The portal lists the orders under Shop, Today. Ask each customer to pay.
          runbook: docs/guides/shop/card-payments.md#a-transfer-on-the-wrong-order

      - alert: PaymentsUnbalanced
        expr: max(ordermill_payment_cases{kind="unbalanced"}) > 0
        labels: { severity: warning }
        annotations:
          summary: 'Payments that do not balance: {{ $value }}'
          description: The shop holds more or less for these orders than it should. The portal lists them under Shop, Today.
          runbook: docs/guides/shop/refunds.md#payments-that-do-not-balance

      - alert: PaymentsUndecided
        expr: max(ordermill_payment_cases{kind="undecided"}) > 0
        labels: { severity: warning }
        annotations:
          summary: 'Payments that have neither arrived nor failed: {{ $value }}'
          description: The portal lists the orders under Shop, Today. Look each payment up at the payment gateway.
          runbook: docs/guides/extending/add-a-payment-provider.md#payments-that-take-days

      - alert: TimersLate
        expr: max by (service) (ordermill_timers_late_seconds) > 60 unless on (service) ordermill_consumer_paused{consumer=""} == 1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: A timer of {{ $labels.service }} is {{ $value | humanizeDuration }} late
          description: Look for errors of timers in the log of the service. If there are none, add replicas.

      - alert: TimersFail
        expr: max by (service) (ordermill_timers_failing) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'Timers of {{ $labels.service }} that fail: {{ $value }}'
          description: Run `ordermill timers --failing` to see their errors. Fix the cause. Timers that are never due must then be started again.
          runbook: docs/guides/operating/monitor-a-system.md#start-a-timer-again

      - alert: RequestsFail
        expr: |
          sum by (service) (rate(http_request_duration_seconds_count{status=~"5.."}[5m]))
            / sum by (service) (rate(http_request_duration_seconds_count[5m])) > 0.05
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: '{{ $value | humanizePercentage }} of the requests to {{ $labels.service }} fail'
          description: Look for errors in the log of the service, and check its database.
