-- The events of ordered consumers. A row of eventing.held_subjects is a subject, and its job is the event at the position `head`. `due` is the
-- time of the next attempt, the end of a claim, or infinity while a dead letter holds the subject.

create or replace function eventing.claim_ordered(reader eventing.reader, request eventing.claim_request) returns setof eventing.claimed_job
language plpgsql set search_path = pg_catalog, pg_temp
set plan_cache_mode = force_generic_plan set enable_seqscan = off set enable_sort = off set jit = off as $$
declare
  held record;
  event record;
  bytes bigint := 0;
begin
  for held in
    select id, head, due, rounds, postponed, first_failed_at, claim from eventing.held_subjects
    where consumer = reader.consumer and due between request.since and now()
    order by due limit request.max_jobs for update skip locked
  loop
    update eventing.held_subjects set claim = request.claim, due = now() + request.lease_ms * interval '1 ms' where id = held.id;
    select body, envelope into event from eventing.held_events where subject_id = held.id and position = held.head;
    return next row(held.id::text, held.head::text, held.due, held.rounds, held.postponed, held.first_failed_at, held.claim is not null,
      encode(event.body, 'base64'), event.envelope);
    bytes := bytes + coalesce(octet_length(event.body), 0);
    exit when bytes >= request.max_bytes;
  end loop;

  return next eventing.next_due_at((
    select due from eventing.held_subjects
    where consumer = reader.consumer and due > now() and due < now() + interval '2 s'
    order by due limit 1));
end $$;

-- Runs before every change of several subjects. The relay locks them in the same order, which prevents deadlocks.
create or replace function eventing.lock_subjects(ids uuid[]) returns void
language plpgsql set plan_cache_mode = force_generic_plan set enable_seqscan = off set jit = off as $$
begin
  perform from eventing.held_subjects where id = any (ids) order by source, subject for update;
end $$;

create or replace function eventing.renew_ordered(of_consumer text, held eventing.held_job[], lease_ms float8) returns void
language plpgsql set search_path = pg_catalog, pg_temp
set plan_cache_mode = force_generic_plan set enable_seqscan = off set enable_sort = off set jit = off as $$
declare
  job eventing.held_job;
begin
  perform eventing.lock_subjects(array(select key::uuid from unnest(held)));
  foreach job in array held loop
    update eventing.held_subjects set due = now() + lease_ms * interval '1 ms' where id = job.key::uuid and claim = job.claim;
  end loop;
end $$;

-- Deletes the first event of each subject, and the subject too if it has no other.
create or replace function eventing.finish_ordered(of_consumer text, held eventing.held_job[]) returns setof eventing.held_job
language plpgsql set search_path = pg_catalog, pg_temp
set plan_cache_mode = force_generic_plan set enable_seqscan = off set enable_sort = off set jit = off as $$
declare
  job eventing.held_job;
  finished_position bigint;
begin
  perform eventing.lock_subjects(array(select key::uuid from unnest(held)));
  foreach job in array held loop
    update eventing.held_subjects
    set head = head + 1, due = now(), claim = null, rounds = 0, error = null, first_failed_at = null, letter_id = null, postponed = null
    where id = job.key::uuid and claim = job.claim and head < tail
    returning head - 1 into finished_position;
    if not found then
      delete from eventing.held_subjects where id = job.key::uuid and claim = job.claim returning head into finished_position;
    end if;
    continue when not found;

    delete from eventing.held_events where subject_id = job.key::uuid and position = finished_position;
    return next job;
  end loop;
end $$;

-- Like defer_job. A subject that is held names its dead letter.
create or replace function eventing.defer_ordered(of_consumer text, changes eventing.job_change[]) returns setof boolean
language plpgsql set search_path = pg_catalog, pg_temp
set plan_cache_mode = force_generic_plan set enable_seqscan = off set enable_sort = off set jit = off as $$
declare
  change eventing.job_change;
begin
  perform eventing.lock_subjects(array(select key::uuid from unnest(changes)));
  foreach change in array changes loop
    update eventing.held_subjects
    set rounds = greatest(rounds, change.new_rounds),
      error = case when not change.clears_error then coalesce(change.error, error) end,
      postponed = case when rounds <= change.rounds then change.state else postponed end,
      first_failed_at = coalesce(first_failed_at, case when change.error is not null then now() end)
    where id = change.key::uuid and (claim = change.claim or (rounds < change.new_rounds and head = change.id::bigint));
    if not found then
      return next false;
      continue;
    end if;

    update eventing.held_subjects
    set claim = change.new_claim,
      due = case when change.is_held then 'infinity' else coalesce(now() + change.delay_ms * interval '1 ms', now()) end,
      letter_id = change.letter_id
    where id = change.key::uuid and (claim is null or claim = change.claim or change.ends_any_claim);
    return next found;
  end loop;
end $$;

create or replace function eventing.first_due_ordered(reader eventing.reader, since timestamptz) returns timestamptz
language plpgsql stable set search_path = pg_catalog, pg_temp
set plan_cache_mode = force_generic_plan set enable_seqscan = off set enable_sort = off set jit = off as $$
begin
  return (
    select due from eventing.held_subjects
    where consumer = reader.consumer and due >= since and due < now() + interval '2 s'
    order by due limit 1);
end $$;

create or replace function eventing.waiting_since_ordered(of_consumer text) returns timestamptz
language plpgsql stable set search_path = pg_catalog, pg_temp
set plan_cache_mode = force_generic_plan set enable_seqscan = off set enable_sort = off set jit = off as $$
begin
  return (select due from eventing.held_subjects where consumer = of_consumer and due <= now() order by due limit 1);
end $$;

create or replace function eventing.has_open_ordered(of_consumer text, is_paused boolean, max_rounds integer) returns boolean
language plpgsql stable set search_path = pg_catalog, pg_temp
set plan_cache_mode = force_generic_plan set enable_seqscan = off set enable_sort = off set jit = off as $$
begin
  return exists (
    select from eventing.held_subjects
    where consumer = of_consumer and isfinite(due)
      and ((claim is not null and due > now()) or (not is_paused and (due <= now() or error is not null))));
end $$;

create or replace function eventing.next_work_ordered(reader eventing.reader, max_rounds integer) returns timestamptz
language plpgsql stable set search_path = pg_catalog, pg_temp
set plan_cache_mode = force_generic_plan set enable_seqscan = off set enable_sort = off set jit = off as $$
begin
  return (select min(case when claim is null then due else now() end) from eventing.held_subjects where consumer = reader.consumer);
end $$;
