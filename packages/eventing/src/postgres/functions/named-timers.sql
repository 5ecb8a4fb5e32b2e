-- The timers of named consumers. They are the rows of eventing.jobs that have a key. A user's transaction can lock one for a long time, so nothing
-- here waits for a lock. A timer that is set again gets a new id and keeps the claim, so that it waits for the handler that is still running.

create or replace function eventing.claim_named_timers(reader eventing.reader, request eventing.claim_request) returns setof eventing.claimed_job
language plpgsql set search_path = pg_catalog, pg_temp
set plan_cache_mode = force_generic_plan set enable_seqscan = off set enable_sort = off set jit = off as $$
declare
  since_id uuid := request.since_id;
  timer record;
  claimed_ids uuid[];
  bytes bigint := 0;
begin
  for timer in
    select key, id, due, rounds, postponed, first_failed_at, claimed_until, body, envelope from eventing.jobs
    where consumer = reader.consumer and key is not null and (due, id) >= (request.since, since_id) and due <= now()
      and (claimed_until is null or claimed_until < now())
    order by due, id limit request.max_jobs for update skip locked
  loop
    return next row(timer.key, timer.id::text, timer.due, timer.rounds, timer.postponed, timer.first_failed_at, timer.claimed_until is not null,
      encode(timer.body, 'base64'), timer.envelope);
    claimed_ids := claimed_ids || timer.id;
    bytes := bytes + octet_length(timer.body);
    exit when bytes >= request.max_bytes;
  end loop;

  update eventing.jobs set claim = request.claim, claimed_until = now() + request.lease_ms * interval '1 ms' where id = any (claimed_ids);

  return next eventing.next_due_at((
    select due from eventing.jobs
    where consumer = reader.consumer and key is not null and due > now() and due < now() + interval '2 s'
    order by due limit 1));
end $$;

-- The row is found by its key, so that this also extends a claim that has passed to a successor.
create or replace function eventing.renew_named_timers(of_consumer text, held eventing.held_job[], lease_ms float8) returns void
language plpgsql set search_path = pg_catalog, pg_temp
set plan_cache_mode = force_generic_plan set enable_seqscan = off set enable_sort = off set jit = off as $$
declare
  job eventing.held_job;
  ids uuid[];
begin
  foreach job in array held loop
    ids := eventing.find_timer_ids(array[job.key]);
    update eventing.jobs set claimed_until = now() + lease_ms * interval '1 ms'
    where id = (select id from eventing.jobs where id = any (ids) and claim = job.claim for update skip locked);
  end loop;
end $$;

create or replace function eventing.finish_named_timers(of_consumer text, held eventing.held_job[]) returns setof eventing.held_job
language plpgsql set search_path = pg_catalog, pg_temp
set plan_cache_mode = force_generic_plan set enable_seqscan = off set enable_sort = off set jit = off as $$
declare
  job eventing.held_job;
  timer record;
begin
  foreach job in array held loop
    delete from eventing.jobs
    where id = (select id from eventing.jobs where id = job.id::uuid and claim = job.claim for update skip locked)
    returning subject, id, consumer, key, type into timer;
    continue when not found;

    insert into eventing.fired_timers (subject, id, consumer, key, type)
    values (timer.subject, timer.id, timer.consumer, timer.key, timer.type) on conflict do nothing;
    return next job;
  end loop;
end $$;

create or replace function eventing.defer_named_timers(of_consumer text, changes eventing.job_change[]) returns setof boolean
language plpgsql set search_path = pg_catalog, pg_temp
set plan_cache_mode = force_generic_plan set enable_seqscan = off set enable_sort = off set jit = off as $$
declare
  change eventing.job_change;
begin
  foreach change in array changes loop
    perform from eventing.jobs where id = change.id::uuid for update skip locked;
    if found then
      return next eventing.defer_job(change);
    else
      return next false;
    end if;
  end loop;
end $$;

-- Returns for each job when its successor is due, infinity if it has none, or null if the row is locked and still has the claim.
create or replace function eventing.release_named_timers(of_consumer text, held eventing.held_job[]) returns setof timestamptz
language plpgsql set search_path = pg_catalog, pg_temp
set plan_cache_mode = force_generic_plan set enable_seqscan = off set enable_sort = off set jit = off as $$
declare
  job eventing.held_job;
  ids uuid[];
  successor_due timestamptz;
begin
  foreach job in array held loop
    ids := eventing.find_timer_ids(array[job.key]);
    update eventing.jobs set claim = null, claimed_until = null
    where id = (select id from eventing.jobs where id = any (ids) and claim = job.claim and id <> job.id::uuid for update skip locked)
    returning due into successor_due;
    if found then
      return next successor_due;
      continue;
    end if;

    -- The timer may have been set again since its id was read.
    ids := eventing.find_timer_ids(array[job.key]);
    perform from eventing.jobs where id = any (ids) and claim = job.claim;
    return next case when not found then timestamptz 'infinity' end;
  end loop;
end $$;

create or replace function eventing.first_due_named_timers(reader eventing.reader, since timestamptz) returns timestamptz
language plpgsql stable set search_path = pg_catalog, pg_temp
set plan_cache_mode = force_generic_plan set enable_seqscan = off set enable_sort = off set jit = off as $$
begin
  return (
    select due from eventing.jobs
    where consumer = reader.consumer and key is not null and due >= since and due < now() + interval '2 s'
      and (claimed_until is null or claimed_until < now())
    order by due limit 1);
end $$;

create or replace function eventing.waiting_since_named_timers(of_consumer text) returns timestamptz
language plpgsql stable set search_path = pg_catalog, pg_temp
set plan_cache_mode = force_generic_plan set enable_seqscan = off set enable_sort = off set jit = off as $$
begin
  return (
    select greatest(due, claimed_until) from eventing.jobs
    where consumer = of_consumer and key is not null and due <= now() and (claimed_until is null or claimed_until < now())
    order by due limit 1);
end $$;

create or replace function eventing.has_open_named_timers(of_consumer text, is_paused boolean, max_rounds integer) returns boolean
language plpgsql stable set search_path = pg_catalog, pg_temp
set plan_cache_mode = force_generic_plan set enable_seqscan = off set enable_sort = off set jit = off as $$
begin
  return exists (
    select from eventing.jobs
    where consumer = of_consumer and key is not null and isfinite(due)
      and (claimed_until > now() or (not is_paused and (due <= now() or error is not null))));
end $$;

create or replace function eventing.next_work_named_timers(reader eventing.reader, max_rounds integer) returns timestamptz
language plpgsql stable set search_path = pg_catalog, pg_temp
set plan_cache_mode = force_generic_plan set enable_seqscan = off set enable_sort = off set jit = off as $$
begin
  return (
    select min(greatest(due, eventing.end_of_rate_limit(jobs)))
    from eventing.jobs where consumer = reader.consumer and key is not null);
end $$;
