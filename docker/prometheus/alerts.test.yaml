# promtool test rules alerts.test.yaml
# Each alert has a series that fires it, and one that does not.
rule_files: [alerts.yaml]
evaluation_interval: 1m

tests:
  - interval: 1m
    input_series:
      - { series: 'up{job="ordermill", instance="order:8000"}', values: '1 0x20' }
      - { series: 'up{job="ordermill", instance="payment:8000"}', values: '1x20' }
      - { series: 'ordermill_consumer_attached{service="order", instance="a"}', values: '0x20' }
      - { series: 'ordermill_consumer_attached{service="payment", instance="a"}', values: '0x20' }
      - { series: 'ordermill_consumer_attached{service="payment", instance="b"}', values: '1x20' }
      - { series: 'ordermill_consumer_attached{service="voucher", instance="a"}', values: '1x20' }
      - { series: 'ordermill_relay_lag_seconds{service="order"}', values: '120x20' }
      - { series: 'ordermill_relay_lag_seconds{service="payment"}', values: '5x20' }
      - { series: 'ordermill_queue_messages{service="order"}', values: '2000x20' }
      - { series: 'ordermill_queue_messages{service="payment"}', values: '1000x20' }
      - { series: 'ordermill_messages_total{service="order", outcome="park"}', values: '0x10 3x10' }
      - { series: 'ordermill_messages_total{service="payment", outcome="retry"}', values: '0x10 3x10' }
      - { series: 'ordermill_timers_late_seconds{service="order"}', values: '90x20' }
      - { series: 'ordermill_timers_late_seconds{service="payment"}', values: '1x20' }
      - { series: 'ordermill_timers_failing{service="order"}', values: '1x20' }
      - { series: 'ordermill_timers_failing{service="payment"}', values: '0x20' }
      - { series: 'http_request_duration_seconds_count{service="order", status="500"}', values: '0+10x20' }
      - { series: 'http_request_duration_seconds_count{service="order", status="200"}', values: '0+90x20' }
      - { series: 'http_request_duration_seconds_count{service="payment", status="500"}', values: '0+1x20' }
      - { series: 'http_request_duration_seconds_count{service="payment", status="200"}', values: '0+99x20' }
      - { series: 'ordermill_consumer_attached{service="webhook"}', values: '1x20' }
      - { series: 'ordermill_consumer_attached{service="webhook", consumer="deliveries"}', values: '0x20' }
      - { series: 'ordermill_held_subjects{service="webhook", consumer="deliveries"}', values: '2x20' }
      - { series: 'ordermill_held_subjects{service="payment", consumer="ledger"}', values: '0x12 1x8' }
      - { series: 'ordermill_unrouted_events_total{service="order"}', values: '0x10 3x10' }
      - { series: 'ordermill_unrouted_events_total{service="payment"}', values: '3x20' }
      - { series: 'ordermill_problems{service="order", code="event_refused"}', values: '1x20' }
      - { series: 'ordermill_problems{service="payment", code="broker_disconnected"}', values: '0x13 1x7' }
      - { series: 'ordermill_lost_events{consumer="payment", problem="events_lost"}', values: '0x10 2x10' }
      - { series: 'ordermill_lost_events{consumer="voucher", problem="events_lost"}', values: '0x20' }
      - { series: 'ordermill_failing_events{consumer="voucher"}', values: '0x10 30x10' }
      - { series: 'ordermill_failing_events{consumer="payment"}', values: '0x20' }
      - { series: 'ordermill_payment_cases{kind="refund"}', values: '0x5 1x15' }
      - { series: 'ordermill_payment_cases{kind="dispute"}', values: '0x10 1x10' }
      - { series: 'ordermill_payment_cases{kind="payment"}', values: '0x10 1x10' }
      - { series: 'ordermill_payment_cases{kind="unbalanced"}', values: '0x10 1x10' }
      - { series: 'ordermill_payment_cases{kind="undecided"}', values: '0x10 1x10' }
      - { series: 'ordermill_relay_lag_seconds{service="webhook"}', values: '0x20' }
    promql_expr_test:
      - expr: count by (alertname, service, instance) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - { labels: '{alertname="ProgramDown", instance="order:8000"}', value: 1 }
          - { labels: '{alertname="NoEventsReceived", service="order"}', value: 1 }
          - { labels: '{alertname="NoDatabase", service="voucher"}', value: 1 }
          - { labels: '{alertname="EventsNotPublished", service="order"}', value: 1 }
          - { labels: '{alertname="QueueTooLong", service="order"}', value: 1 }
          - { labels: '{alertname="NewDeadLetters", service="order"}', value: 1 }
          - { labels: '{alertname="TimersLate", service="order"}', value: 1 }
          - { labels: '{alertname="TimersFail", service="order"}', value: 1 }
          - { labels: '{alertname="RequestsFail", service="order"}', value: 1 }
          - { labels: '{alertname="NoEventsReceived", service="webhook"}', value: 1 }
          - { labels: '{alertname="SubjectsHeld", service="webhook"}', value: 1 }
          - { labels: '{alertname="EventsUnrouted", service="order"}', value: 1 }
          - { labels: '{alertname="ServiceProblem", service="order"}', value: 1 }
          - { labels: '{alertname="EventsLost"}', value: 1 }
          - { labels: '{alertname="HandlersFailing"}', value: 1 }
          - { labels: '{alertname="RefundsStopped"}', value: 1 }
          - { labels: '{alertname="DisputesOpen"}', value: 1 }
          - { labels: '{alertname="GoodsSentUnpaid"}', value: 1 }
          - { labels: '{alertname="PaymentsUnbalanced"}', value: 1 }
          - { labels: '{alertname="PaymentsUndecided"}', value: 1 }
      - expr: count by (alertname) (ALERTS{alertname=~"RefundsStopped|DisputesOpen|GoodsSentUnpaid|PaymentsUnbalanced|PaymentsUndecided"})
        eval_time: 3m
        exp_samples: []

  - interval: 1m
    input_series:
      - { series: 'ordermill_consumer_paused{service="billing"}', values: '1x70' }
      - { series: 'ordermill_consumer_paused{service="billing", consumer="billing.mail"}', values: '0x30 1x40' }
      - { series: 'ordermill_consumer_paused{service="billing", consumer="billing.reports"}', values: '0x70' }
      - { series: 'ordermill_consumer_attached{service="billing"}', values: '0x70' }
      - { series: 'ordermill_relay_lag_seconds{service="billing"}', values: '0x70' }
      - { series: 'ordermill_timers_late_seconds{service="billing"}', values: '90x70' }
      - series: 'ordermill_schedule_next_run_timestamp_seconds{service="billing", schedule="paused"}'
        values: '60x70'
      - series: 'ordermill_schedule_next_run_timestamp_seconds{service="billing", consumer="billing.reports", schedule="late"}'
        values: '60x70'
      - series: 'ordermill_schedule_next_run_timestamp_seconds{service="billing", consumer="billing.reports", schedule="hourly"}'
        values: '3600x60 7200x10'
    promql_expr_test:
      - expr: count by (alertname, consumer, schedule) (ALERTS{alertstate="firing"})
        eval_time: 68m
        exp_samples:
          - { labels: '{alertname="ConsumerPaused"}', value: 1 }
          - { labels: '{alertname="ScheduleLate", consumer="billing.reports", schedule="late"}', value: 1 }
