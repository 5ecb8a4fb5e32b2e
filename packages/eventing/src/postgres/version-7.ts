// The types and tables of schema version 7. Like every released version, it never changes. It locks no table that a handler's transaction can
// hold, so it can be applied beside handlers that run for a long time.

/** The arguments and results of the functions that every kind of waiting work has. See functions/README.md. */
const queueTypes: readonly string[] = [
  // The jobs that one instance takes. A filter that is null lets all jobs pass.
  `create type eventing.reader as (
      consumer text,
      only_types text[],
      except_types text[],
      only_redriven_runs boolean
    )`,
  // `since` and `since_id` say where the last claim of this reader ended.
  `create type eventing.claim_request as (
      claim uuid,
      lease_ms float8,
      max_jobs integer,
      max_bytes integer,
      since timestamptz,
      since_id text
    )`,
  // `key` finds the row, and `id` changes when the row is reused for another job. `was_claimed` means that an earlier claim had expired.
  `create type eventing.claimed_job as (
      key text,
      id text,
      due timestamptz,
      rounds integer,
      state text,
      first_failed_at timestamptz,
      was_claimed boolean,
      body text,
      envelope text
    )`,
  // A job as its worker holds it. `error` is set if the job ends as a dead letter.
  `create type eventing.held_job as (
      key text,
      id text,
      claim uuid,
      error text
    )`,
  // A change to a job that stays in its row. `rounds` is the number of failed deliveries at the claim, and `new_rounds` is set after a failure.
  `create type eventing.job_change as (
      key text,
      id text,
      claim uuid,
      rounds integer,
      new_rounds integer,
      error text,
      clears_error boolean,
      state text,
      ends_any_claim boolean,
      new_claim uuid,
      lease_ms float8,
      delay_ms float8,
      is_held boolean,
      letter_id uuid
    )`,
];

export const version7: readonly string[] = [...queueTypes];
