-- The timers of default consumers, in eventing.timers. The handler's transaction deletes them, so there is no `finish_timers`. They never become
-- dead letters. A user's transaction can lock one for a long time, so nothing here waits for a lock.
--
-- A row is found by its key together with its id or claim, because a condition on `service` could lead the planner to the index timers_due.
-- `metadata` holds the attributes of the event, and the library's own notes under names that begin with an underscore.

create or replace function eventing.claim_timers(reader eventing.reader, request eventing.claim_request) returns setof eventing.claimed_job
language plpgsql set search_path = pg_catalog, pg_temp
set plan_cache_mode = force_generic_plan set enable_seqscan = off set enable_sort = off set jit = off as $$
declare
  timer record;
  bytes bigint := 0;
begin
  for timer in
    select key, id, due, rounds, claimed_until, type, subject, data, metadata from eventing.timers
    where service = reader.consumer and due between request.since and now() and (claimed_until is null or claimed_until < now())
      and (reader.only_types is null or type = any (reader.only_types))
      and (reader.except_types is null or type <> all (reader.except_types))
    order by due limit request.max_jobs for update skip locked
  loop
    update eventing.timers set claim = request.claim, claimed_until = now() + request.lease_ms * interval '1 ms'
    where key = timer.key and id = timer.id;
    return next row(timer.key, timer.id::text, timer.due, timer.rounds, timer.metadata ->> '_postponed', null::timestamptz,
      timer.claimed_until is not null, timer.data::text,
      json_build_object('type', timer.type, 'subject', timer.subject, 'metadata', timer.metadata - '_postponed' - '_under')::text);
    bytes := bytes + coalesce(octet_length(timer.data::text), 0);
    exit when bytes >= request.max_bytes;
  end loop;

  return next eventing.next_due_at((
    select due from eventing.timers
    where service = reader.consumer and due > now() and due < now() + interval '2 s'
      and (reader.only_types is null or type = any (reader.only_types))
      and (reader.except_types is null or type <> all (reader.except_types))
    order by due limit 1));
end $$;

create or replace function eventing.renew_timers(of_consumer text, held eventing.held_job[], lease_ms float8) returns void
language plpgsql set search_path = pg_catalog, pg_temp
set plan_cache_mode = force_generic_plan set enable_seqscan = off set enable_sort = off set jit = off as $$
declare
  job eventing.held_job;
begin
  foreach job in array held loop
    perform from eventing.timers where key = job.key and claim = job.claim and claimed_until is not null for update skip locked;
    continue when not found;
    update eventing.timers set claimed_until = now() + lease_ms * interval '1 ms' where key = job.key and claim = job.claim;
  end loop;
end $$;

-- Like defer_job. A timer that is held waits for an operator.
create or replace function eventing.defer_timers(of_consumer text, changes eventing.job_change[]) returns setof boolean
language plpgsql set search_path = pg_catalog, pg_temp
set plan_cache_mode = force_generic_plan set enable_seqscan = off set enable_sort = off set jit = off as $$
declare
  change eventing.job_change;
  planned timestamptz;
  new_metadata jsonb;
  stored_rounds integer;
begin
  foreach change in array changes loop
    select due + coalesce((select offset_ms from eventing.clock), 0) * interval '1 ms', metadata, rounds
    into planned, new_metadata, stored_rounds from eventing.timers
    where key = change.key and id = change.id::uuid and (claim = change.claim or rounds < change.new_rounds) for update skip locked;
    if not found then
      return next false;
      continue;
    end if;

    -- Event-sourced services store no planned time, so it is saved before the column due changes.
    new_metadata := jsonb_build_object('time', to_char(planned at time zone 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.MS"Z"')) || new_metadata;
    if stored_rounds <= change.rounds then
      new_metadata := (new_metadata - '_postponed') || jsonb_strip_nulls(jsonb_build_object('_postponed', change.state::jsonb));
    end if;
    update eventing.timers
    set rounds = greatest(rounds, change.new_rounds),
      error = case when not change.clears_error then coalesce(change.error, error) end,
      metadata = new_metadata
    where key = change.key and id = change.id::uuid;

    update eventing.timers
    set claim = change.new_claim,
      claimed_until = now() + change.lease_ms * interval '1 ms',
      due = case when change.is_held then 'infinity' else coalesce(now() + change.delay_ms * interval '1 ms', due) end
    where key = change.key and id = change.id::uuid and (claim is null or claim = change.claim or change.ends_any_claim);
    return next found;
  end loop;
end $$;

-- Like release_named_timers.
create or replace function eventing.release_timers(of_consumer text, held eventing.held_job[]) returns setof timestamptz
language plpgsql set search_path = pg_catalog, pg_temp
set plan_cache_mode = force_generic_plan set enable_seqscan = off set enable_sort = off set jit = off as $$
declare
  job eventing.held_job;
  successor_due timestamptz;
begin
  foreach job in array held loop
    select due into successor_due from eventing.timers
    where key = job.key and claim = job.claim and id <> job.id::uuid for update skip locked;
    if found then
      update eventing.timers set claim = null, claimed_until = null where key = job.key and claim = job.claim;
      return next successor_due;
      continue;
    end if;

    perform from eventing.timers where key = job.key and claim = job.claim;
    return next case when not found then timestamptz 'infinity' end;
  end loop;
end $$;

create or replace function eventing.first_due_timers(reader eventing.reader, since timestamptz) returns timestamptz
language plpgsql stable set search_path = pg_catalog, pg_temp
set plan_cache_mode = force_generic_plan set enable_seqscan = off set enable_sort = off set jit = off as $$
begin
  return (
    select due from eventing.timers
    where service = reader.consumer and due >= since and due < now() + interval '2 s' and (claimed_until is null or claimed_until < now())
      and (reader.only_types is null or type = any (reader.only_types))
      and (reader.except_types is null or type <> all (reader.except_types))
    order by due limit 1);
end $$;

-- Timers count as waiting only while a live instance has handlers that would take them.
create or replace function eventing.is_handled_live(of_consumer text) returns boolean
language sql stable as $$
  select exists (select from eventing.instances where consumers -> of_consumer <> '[]' and seen_at > now() - interval '30 s')
$$;

create or replace function eventing.waiting_since_timers(of_consumer text) returns timestamptz
language plpgsql stable set search_path = pg_catalog, pg_temp
set plan_cache_mode = force_generic_plan set enable_seqscan = off set enable_sort = off set jit = off as $$
begin
  return (
    select greatest(due, claimed_until) from eventing.timers
    where service = of_consumer and due <= now() and (claimed_until is null or claimed_until < now())
      and (select eventing.is_handled_live(of_consumer))
    order by due limit 1);
end $$;

-- A timer with more than `max_rounds` failed deliveries is retried forever, so it counts only while it is due.
create or replace function eventing.has_open_timers(of_consumer text, is_paused boolean, max_rounds integer) returns boolean
language plpgsql stable set search_path = pg_catalog, pg_temp
set plan_cache_mode = force_generic_plan set enable_seqscan = off set enable_sort = off set jit = off as $$
begin
  return eventing.is_handled_live(of_consumer) and exists (
    select from eventing.timers
    where service = of_consumer and isfinite(due) and (
      claimed_until > now()
      or (not is_paused and due <= now())
      or (not is_paused and error is not null and rounds between 1 and max_rounds)));
end $$;

create or replace function eventing.next_work_timers(reader eventing.reader, max_rounds integer) returns timestamptz
language plpgsql stable set search_path = pg_catalog, pg_temp
set plan_cache_mode = force_generic_plan set enable_seqscan = off set enable_sort = off set jit = off as $$
begin
  return (
    select min(due) from eventing.timers
    where service = reader.consumer and (due <= now() or error is null or rounds between 1 and max_rounds));
end $$;
