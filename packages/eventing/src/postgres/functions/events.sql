-- The events of consumers without `ordered`, and pending calls of onDeadLetter. They are the rows of eventing.jobs that have no key.
--
-- The functions share these conditions:
--
--   key is null
--     The row is an event, and not the timer of a named consumer. The partial index jobs_due has exactly these rows.
--   claimed_until is null or claimed_until < now()
--     Nobody has claimed the job, or its worker has stopped renewing the claim.
--   reader.only_redriven_runs is null or (type = subject and service is null)
--     An instance that has schedules for a consumer but no handlers must leave the consumer's events to other instances. It takes only the runs of
--     schedules that an operator has redriven from the dead letters. Such a run has the schedule's name as both its type and its subject. It has no
--     `service`, because only the relay stores the publisher there, so a published event whose type equals its subject is not mistaken for a run.
--   (due, id) >= (request.since, since_id)
--     The claim continues where the reader's last claim ended, so that it does not pass the index entries of finished jobs again.
--   due < now() + interval '2 s'
--     The reader wakes up exactly on time for a job that is due soon. A later poll finds the others.

-- The last row of every claim.
create or replace function eventing.next_due_at(due timestamptz) returns eventing.claimed_job
language sql immutable as $$
  select row(null, null, due, null, null, null, null, null, null)::eventing.claimed_job
$$;

create or replace function eventing.claim_events(reader eventing.reader, request eventing.claim_request) returns setof eventing.claimed_job
language plpgsql set search_path = pg_catalog, pg_temp
set plan_cache_mode = force_generic_plan set enable_seqscan = off set enable_sort = off set jit = off as $$
declare
  since_id uuid := request.since_id;
  job record;
  claimed_ids uuid[];
  bytes bigint := 0;
begin
  for job in
    select id, due, rounds, postponed, first_failed_at, claimed_until, body, envelope from eventing.jobs
    where consumer = reader.consumer and key is null and (due, id) >= (request.since, since_id) and due <= now()
      and (claimed_until is null or claimed_until < now())
      and (reader.only_redriven_runs is null or (type = subject and service is null))
    order by due, id limit request.max_jobs for update skip locked
  loop
    return next row(job.id::text, job.id::text, job.due, job.rounds, job.postponed, job.first_failed_at, job.claimed_until is not null,
      encode(job.body, 'base64'), job.envelope);
    claimed_ids := claimed_ids || job.id;
    bytes := bytes + octet_length(job.body);
    exit when bytes >= request.max_bytes;
  end loop;

  update eventing.jobs set claim = request.claim, claimed_until = now() + request.lease_ms * interval '1 ms' where id = any (claimed_ids);

  return next eventing.next_due_at((
    select due from eventing.jobs
    where consumer = reader.consumer and key is null and due > now() and due < now() + interval '2 s'
    order by due limit 1));
end $$;

-- A locked row is skipped, because the statement that has locked it is ending the claim.
create or replace function eventing.renew_events(of_consumer text, held eventing.held_job[], lease_ms float8) returns void
language plpgsql set search_path = pg_catalog, pg_temp
set plan_cache_mode = force_generic_plan set enable_seqscan = off set enable_sort = off set jit = off as $$
declare
  job eventing.held_job;
begin
  foreach job in array held loop
    update eventing.jobs set claimed_until = now() + lease_ms * interval '1 ms'
    where id = (select id from eventing.jobs where id = job.id::uuid and claim = job.claim for update skip locked);
  end loop;
end $$;

-- This is the most frequent statement, so it deletes all jobs of a claim at once.
create or replace function eventing.finish_events(of_consumer text, held eventing.held_job[]) returns setof eventing.held_job
language plpgsql set search_path = pg_catalog, pg_temp
set plan_cache_mode = force_generic_plan set enable_seqscan = off set enable_sort = off set jit = off as $$
declare
  same_claim record;
begin
  for same_claim in select claim, array_agg(id::uuid) as ids from unnest(held) group by claim loop
    return query
      delete from eventing.jobs where id = any (same_claim.ids) and claim = same_claim.claim
      returning id::text, id::text, claim, null::text;
  end loop;
end $$;

-- The first update records what happened. A failure counts once, even if the claim was lost. The second update moves the job, unless another
-- worker runs it now.
create or replace function eventing.defer_job(change eventing.job_change) returns boolean
language plpgsql set plan_cache_mode = force_generic_plan set enable_seqscan = off set enable_sort = off set jit = off as $$
begin
  update eventing.jobs
  set rounds = greatest(rounds, change.new_rounds),
    error = case when not change.clears_error then coalesce(change.error, error) end,
    postponed = case when rounds <= change.rounds then change.state else postponed end,
    first_failed_at = coalesce(first_failed_at, case when change.error is not null then now() end)
  where id = change.id::uuid and (claim = change.claim or rounds < change.new_rounds);
  if not found then
    return false;
  end if;

  update eventing.jobs
  set claim = change.new_claim,
    claimed_until = now() + change.lease_ms * interval '1 ms',
    due = coalesce(now() + change.delay_ms * interval '1 ms', due),
    turn = case when change.new_claim is not null then turn end
  where id = change.id::uuid and (claim is null or claim = change.claim or change.ends_any_claim);
  return found;
end $$;

create or replace function eventing.defer_events(of_consumer text, changes eventing.job_change[]) returns setof boolean
language sql set search_path = pg_catalog, pg_temp as $$
  select eventing.defer_job(change) from unnest(changes) change
$$;

create or replace function eventing.first_due_events(reader eventing.reader, since timestamptz) returns timestamptz
language plpgsql stable set search_path = pg_catalog, pg_temp
set plan_cache_mode = force_generic_plan set enable_seqscan = off set enable_sort = off set jit = off as $$
begin
  return (
    select due from eventing.jobs
    where consumer = reader.consumer and key is null and due >= since and due < now() + interval '2 s'
      and (claimed_until is null or claimed_until < now())
      and (reader.only_redriven_runs is null or (type = subject and service is null))
    order by due limit 1);
end $$;

create or replace function eventing.waiting_since_events(of_consumer text) returns timestamptz
language plpgsql stable set search_path = pg_catalog, pg_temp
set plan_cache_mode = force_generic_plan set enable_seqscan = off set enable_sort = off set jit = off as $$
begin
  return (
    select greatest(due, claimed_until) from eventing.jobs
    where consumer = of_consumer and key is null and due <= now() and (claimed_until is null or claimed_until < now())
    order by due limit 1);
end $$;

-- A job with more than `max_rounds` failed deliveries is retried forever, so it counts only while it is due. A job with an `error` is waiting for a
-- retry. A job that is due later and has no error was postponed, and does not count.
create or replace function eventing.has_open_events(of_consumer text, is_paused boolean, max_rounds integer) returns boolean
language plpgsql stable set search_path = pg_catalog, pg_temp
set plan_cache_mode = force_generic_plan set enable_seqscan = off set enable_sort = off set jit = off as $$
begin
  return exists (
    select from eventing.jobs
    where consumer = of_consumer and key is null and isfinite(due) and (
      claimed_until > now()
      or (not is_paused and due <= now())
      or (not is_paused and error is not null and (max_rounds is null or rounds between 1 and max_rounds))));
end $$;

create or replace function eventing.next_work_events(reader eventing.reader, max_rounds integer) returns timestamptz
language plpgsql stable set search_path = pg_catalog, pg_temp
set plan_cache_mode = force_generic_plan set enable_seqscan = off set enable_sort = off set jit = off as $$
begin
  return (
    select min(greatest(due, eventing.end_of_rate_limit(jobs)))
    from eventing.jobs
    where consumer = reader.consumer and key is null
      and (reader.only_redriven_runs is null or (type = subject and service is null))
      and (due <= now() or error is null or max_rounds is null or rounds between 1 and max_rounds));
end $$;
