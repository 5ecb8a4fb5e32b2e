-- The runs of schedules. A row of eventing.schedules is a schedule, and its job is the first of its planned `runs`. The job's id is that time in
-- milliseconds since 1970. `only_types` of a reader has the names that its instance declares. The table is small, so every claim reads all rows
-- of its consumer.

create or replace function eventing.claim_runs(reader eventing.reader, request eventing.claim_request) returns setof eventing.claimed_job
language plpgsql set search_path = pg_catalog, pg_temp set jit = off as $$
declare
  schedule eventing.schedules;
begin
  for schedule in
    select * from eventing.schedules
    where consumer = reader.consumer and name = any (reader.only_types) and cardinality(runs) > 0 and coalesce(retry_at, runs[1]) <= now()
      and (claimed_until is null or claimed_until < now())
    order by coalesce(retry_at, runs[1]), name collate "C" limit request.max_jobs for update skip locked
  loop
    update eventing.schedules set claim = request.claim, claimed_until = now() + request.lease_ms * interval '1 ms'
    where consumer = schedule.consumer and name = schedule.name;
    return next row(schedule.name, (extract(epoch from schedule.runs[1]) * 1000)::bigint::text, coalesce(schedule.retry_at, schedule.runs[1]),
      schedule.rounds, schedule.postponed, schedule.first_failed_at, schedule.claimed_until is not null, null::text, null::text);
  end loop;

  return next eventing.next_due_at((
    select min(due) from eventing.schedules, coalesce(retry_at, runs[1], next_run) due
    where consumer = reader.consumer and name = any (reader.only_types) and due > now() and due < now() + interval '2 s'));
end $$;

-- Runs before every change of several schedules. Other statements lock them in the same order, which prevents deadlocks.
create or replace function eventing.lock_schedules(of_consumer text, names text[]) returns void
language plpgsql set jit = off as $$
begin
  perform from eventing.schedules where consumer = of_consumer and name = any (names) order by name for update;
end $$;

create or replace function eventing.renew_runs(of_consumer text, held eventing.held_job[], lease_ms float8) returns void
language plpgsql set search_path = pg_catalog, pg_temp set jit = off as $$
declare
  job eventing.held_job;
begin
  perform eventing.lock_schedules(of_consumer, array(select key from unnest(held)));
  foreach job in array held loop
    update eventing.schedules set claimed_until = now() + lease_ms * interval '1 ms'
    where consumer = of_consumer and name = job.key and claim = job.claim;
  end loop;
end $$;

create or replace function eventing.finish_runs(of_consumer text, held eventing.held_job[]) returns setof eventing.held_job
language plpgsql set search_path = pg_catalog, pg_temp set jit = off as $$
declare
  job eventing.held_job;
begin
  perform eventing.lock_schedules(of_consumer, array(select key from unnest(held)));
  foreach job in array held loop
    update eventing.schedules
    set claim = null, claimed_until = null, retry_at = null, runs = runs[2:], rounds = 0, error = null, first_failed_at = null, postponed = null,
      last_run = runs[1], last_ended_at = now(), last_error = left(job.error, 2000)
    where consumer = of_consumer and name = job.key and claim = job.claim;
    if found then
      return next job;
    end if;
  end loop;
end $$;

-- Like defer_job.
create or replace function eventing.defer_runs(of_consumer text, changes eventing.job_change[]) returns setof boolean
language plpgsql set search_path = pg_catalog, pg_temp set jit = off as $$
declare
  change eventing.job_change;
begin
  perform eventing.lock_schedules(of_consumer, array(select key from unnest(changes)));
  foreach change in array changes loop
    update eventing.schedules
    set rounds = greatest(rounds, change.new_rounds),
      error = case when not change.clears_error then coalesce(change.error, error) end,
      postponed = case when rounds <= change.rounds then change.state else postponed end,
      first_failed_at = coalesce(first_failed_at, case when change.error is not null then now() end)
    where consumer = of_consumer and name = change.key
      and (claim = change.claim or (rounds < change.new_rounds and (extract(epoch from runs[1]) * 1000)::bigint = change.id::bigint));
    if not found then
      return next false;
      continue;
    end if;

    update eventing.schedules
    set claim = change.new_claim,
      claimed_until = now() + change.lease_ms * interval '1 ms',
      retry_at = coalesce(now() + change.delay_ms * interval '1 ms', retry_at)
    where consumer = of_consumer and name = change.key and (claim is null or claim = change.claim or change.ends_any_claim);
    return next found;
  end loop;
end $$;

create or replace function eventing.first_due_runs(reader eventing.reader, since timestamptz) returns timestamptz
language plpgsql stable set search_path = pg_catalog, pg_temp set jit = off as $$
begin
  return (
    select min(due) from eventing.schedules, coalesce(retry_at, runs[1], next_run) due
    where consumer = reader.consumer and name = any (reader.only_types) and due < now() + interval '2 s'
      and (claimed_until is null or claimed_until < now()));
end $$;

-- A schedule has work only while a live instance declares it.
create or replace function eventing.is_declared(schedule eventing.schedules) returns boolean
language sql stable as $$
  select exists (
    select from eventing.instances where schedules -> schedule.consumer @> to_jsonb(schedule.name) and seen_at > now() - interval '30 s')
$$;

create or replace function eventing.waiting_since_runs(of_consumer text) returns timestamptz
language plpgsql stable set search_path = pg_catalog, pg_temp set jit = off as $$
begin
  return (
    select greatest(due, claimed_until) from eventing.schedules, coalesce(retry_at, runs[1], next_run) due
    where consumer = of_consumer and due <= now() and (claimed_until is null or claimed_until < now()) and eventing.is_declared(schedules)
    order by due limit 1);
end $$;

create or replace function eventing.has_open_runs(of_consumer text, is_paused boolean, max_rounds integer) returns boolean
language plpgsql stable set search_path = pg_catalog, pg_temp set jit = off as $$
begin
  return exists (
    select from eventing.schedules, coalesce(retry_at, runs[1], next_run) due
    where consumer = of_consumer and isfinite(due) and eventing.is_declared(schedules)
      and (claimed_until > now() or (not is_paused and (due <= now() or error is not null))));
end $$;

create or replace function eventing.next_work_runs(reader eventing.reader, max_rounds integer) returns timestamptz
language plpgsql stable set search_path = pg_catalog, pg_temp set jit = off as $$
begin
  return (
    select min(coalesce(retry_at, runs[1], next_run)) from eventing.schedules
    where consumer = reader.consumer and name = any (reader.only_types));
end $$;
