-- Setting, cancelling and firing timers, see queue/timer-changes.ts. A key has at most one timer: in eventing.timers for the default consumer, or in
-- eventing.jobs for a named one. Each change first locks the key, so that transactions which use the same key take turns.
--
-- A timer that replaces a running one can inherit its claim, and then waits for that handler. It notes the claim under the name `under`, because it
-- would otherwise look like a running timer. If the replaced timer must still run, the note continues with a space and that timer's id.
--
-- `coalesce` around a condition keeps the planner from choosing an index for it.

-- Finds the timers of named consumers by their keys. If the statistics say that eventing.jobs has no timers, a plain query would read all of
-- another index on timers instead. Only the index of the key has this order, and sorting is disabled.
create or replace function eventing.find_timer_ids(of_keys text[]) returns uuid[]
language plpgsql stable set search_path = pg_catalog, pg_temp
set enable_sort = off set enable_seqscan = off set jit = off set plan_cache_mode = force_generic_plan as $$
begin
  return array(select id from eventing.jobs where key = any (of_keys) order by key);
end $$;

-- Locks the timer of a named consumer, and returns its id. A repeating timer gets a new id for each run, so the lock must go by the key. Only the
-- index of the key has this order, and sorting is disabled.
create or replace function eventing.lock_named_timer(of_service text, of_key text) returns uuid
language plpgsql set enable_sort = off set enable_seqscan = off set jit = off set plan_cache_mode = force_generic_plan as $$
begin
  return (select id from eventing.jobs where key = any (array[of_key]) and coalesce(service = of_service, false) order by key for update);
end $$;

-- Locks a key until the transaction ends, and deletes its timer from the given tables. Returns whether there was a timer to delete. An insert waits
-- for every open transaction that has inserted the same key, even if that transaction has deleted its row again.
create or replace function eventing.take_timer_key(of_service text, of_key text, from_timers boolean, from_jobs boolean) returns boolean
language plpgsql set search_path = pg_catalog, pg_temp set enable_seqscan = off set jit = off as $$
declare
  was_free boolean;
  was_deleted boolean := false;
  named_id uuid;
begin
  insert into eventing.timers (key, service, id, due, type, subject, metadata)
  values (of_key, of_service, '00000000-0000-0000-0000-000000000000', '9999-12-31', '', '', '{}')
  on conflict (key, service) do update set rounds = 0 where false;
  was_free := found;
  if was_free or from_timers then
    delete from eventing.timers where key = of_key and coalesce(service = of_service, false);
    was_deleted := not was_free;
  end if;
  if from_jobs then
    named_id := eventing.lock_named_timer(of_service, of_key);
    delete from eventing.jobs where id = named_id;
    was_deleted := was_deleted or found;
  end if;
  return was_deleted;
end $$;

-- Waits for the other transactions that have changed a key, and makes later ones wait, without locking the key's timer. A request with
-- `ifExists: 'keep'` does so by its own insert. So transactions take turns in the order of their calls, although such a request is applied last.
create or replace function eventing.lock_timer_requests(of_service text, of_key text) returns void
language plpgsql set search_path = pg_catalog, pg_temp set enable_seqscan = off set jit = off as $$
begin
  insert into eventing.timer_requests (key, service, id, due, type, subject)
  values (of_key, of_service, '00000000-0000-0000-0000-000000000000', '9999-12-31', '', '') on conflict do nothing;
  if found then
    delete from eventing.timer_requests where key = of_key and service = of_service;
  end if;
end $$;

-- Deletes what this transaction has requested for a key with `ifExists: 'keep'`. Returns whether there was a request.
create or replace function eventing.withdraw_timer_requests(of_service text, of_key text) returns boolean
language plpgsql set enable_seqscan = off set jit = off as $$
begin
  perform eventing.lock_timer_requests(of_service, of_key);
  delete from eventing.timer_requests where key = of_key and service = of_service;
  return found;
end $$;

-- Returns whether the key had a timer.
create or replace function eventing.cancel_timer(of_service text, of_key text) returns boolean
language plpgsql set search_path = pg_catalog, pg_temp as $$
declare
  was_requested boolean := eventing.withdraw_timer_requests(of_service, of_key);
  was_deleted boolean := eventing.take_timer_key(of_service, of_key, true, true);
begin
  return was_requested or was_deleted;
end $$;

-- Sets a timer. `of_consumer` and `new_envelope` are null for the default consumer. `attributes` is JSON: the column `metadata` for the default
-- consumer, and otherwise the whole event. Both lack `time`. `in_ms` counts by the clock of the database, and replaces `at_ms`.
create or replace function eventing.set_timer(
  of_service text, of_key text, of_consumer text, new_id uuid, at_ms float8, in_ms float8, offset_ms float8,
  new_type text, new_subject text, new_data text, attributes text, new_envelope text, keeps_existing boolean) returns void
language plpgsql set search_path = pg_catalog, pg_temp as $$
declare
  timer eventing.timer_requests;
  planned_time text;
begin
  timer.key := of_key;
  timer.service := of_service;
  timer.id := new_id;
  timer.consumer := of_consumer;
  timer.due := to_timestamp(coalesce(floor(extract(epoch from statement_timestamp()) * 1000) + ceil(in_ms), at_ms) / 1000);
  timer.type := new_type;
  timer.subject := new_subject;
  planned_time := to_char((timer.due + offset_ms * interval '1 millisecond') at time zone 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.MS"Z"');
  if of_consumer is null then
    timer.data := new_data::jsonb;
    timer.metadata := attributes::jsonb || jsonb_build_object('time', planned_time);
  else
    timer.body := convert_to('{"time":"' || planned_time || '",' || substr(attributes, 2), 'UTF8');
    timer.envelope := new_envelope;
  end if;

  if keeps_existing then
    insert into eventing.timer_requests select timer.* on conflict do nothing;
    -- Seed scripts turn triggers off. Nothing would then apply the request at the commit, so it is applied now.
    if not eventing.is_request_trigger_on() then
      perform eventing.apply_timer_request(timer);
    end if;
    return;
  end if;
  perform eventing.withdraw_timer_requests(of_service, of_key);
  if of_consumer is null then
    perform eventing.write_default_timer(timer, false);
  else
    perform eventing.write_named_timer(timer, false);
  end if;
end $$;

-- Whether the trigger on eventing.timer_requests fires in this session. It can be disabled, or be silenced by `session_replication_role`.
create or replace function eventing.is_request_trigger_on() returns boolean
language plpgsql stable as $$
begin
  return exists (
    select from pg_trigger
    where tgrelid = 'eventing.timer_requests'::regclass and tgname = 'on_timer_request'
      and tgenabled::text in ('A', case current_setting('session_replication_role') when 'replica' then 'R' else 'O' end));
end $$;

-- Applies a request with `ifExists: 'keep'`. A trigger calls this when the transaction commits. A timer that still waits stays, and is locked so
-- that its handler sees what the transaction wrote. Locking it any earlier would let constant calls keep it from ever being claimed.
create or replace function eventing.apply_timer_request(timer eventing.timer_requests) returns void
language plpgsql set search_path = pg_catalog, pg_temp set enable_seqscan = off set jit = off as $$
declare
  named_id uuid;
begin
  delete from eventing.timer_requests where key = timer.key and service = timer.service and id = timer.id;
  if not found then
    return;
  end if;

  perform eventing.take_timer_key(timer.service, timer.key, false, false);
  perform from eventing.timers
  where key = timer.key and coalesce(service = timer.service, false)
    and isfinite(due) and (claimed_until is null or starts_with(metadata ->> '_under', claim::text));
  if found then
    return;
  end if;
  named_id := eventing.lock_named_timer(timer.service, timer.key);
  perform from eventing.jobs
  where id = named_id and (claimed_until is null or starts_with(envelope::json ->> 'under', claim::text) or strpos(envelope, '"repeat":{') > 0);
  if found then
    return;
  end if;

  if timer.consumer is null then
    perform eventing.write_default_timer(timer, true);
  else
    perform eventing.write_named_timer(timer, true);
  end if;
end $$;

-- Without `keeps_claimed`, the new timer is free at once, and the handler of a running timer rolls back.
create or replace function eventing.write_default_timer(timer eventing.timer_requests, keeps_claimed boolean) returns void
language plpgsql as $$
begin
  -- The row itself locks the key.
  insert into eventing.timers (key, service, id, due, type, subject, data, metadata)
  values (timer.key, timer.service, timer.id, timer.due, timer.type, timer.subject, timer.data, timer.metadata)
  on conflict (key, service) do update
  set id = excluded.id, due = excluded.due, type = excluded.type, subject = excluded.subject, data = excluded.data, rounds = 0, error = null,
    claim = case when keeps_claimed then timers.claim end,
    claimed_until = case when keeps_claimed then timers.claimed_until end,
    metadata = case
      when keeps_claimed and timers.claim is not null then excluded.metadata || jsonb_build_object('_under', timers.claim::text || ' ' || timers.id::text)
      else excluded.metadata end;
  perform eventing.take_timer_key(timer.service, timer.key, false, true);
end $$;

-- The new timer always waits for a running handler. With `keeps_claimed`, a claimed timer that has not begun yet runs too.
create or replace function eventing.write_named_timer(timer eventing.timer_requests, keeps_claimed boolean) returns void
language plpgsql set enable_seqscan = off set jit = off as $$
declare
  named_id uuid;
begin
  perform eventing.take_timer_key(timer.service, timer.key, true, false);

  -- A repeating timer with the same pattern and zone keeps its present run, which may be due, running or waiting for a retry.
  if strpos(timer.envelope, '"repeat":{') > 0 then
    named_id := eventing.lock_named_timer(timer.service, timer.key);
    update eventing.jobs
    set consumer = timer.consumer, type = timer.type, subject = timer.subject, priority = null,
      body = eventing.body_of_run(timer.body, id, substring(convert_from(body, 'UTF8') from '"time":"([^"]*)"')),
      envelope = left(timer.envelope, -1) || coalesce(substring(envelope from '(,"under":"[^"]*")[}]$'), '') || '}'
    where id = named_id and (consumer = timer.consumer or claim is null)
      and envelope::jsonb #> '{envelope,repeat}' = timer.envelope::jsonb #> '{envelope,repeat}';
    if found then
      return;
    end if;
  end if;

  insert into eventing.jobs (key, service, consumer, id, event_id, due, type, subject, body, envelope)
  values (timer.key, timer.service, timer.consumer, timer.id, timer.id::text, timer.due, timer.type, timer.subject, timer.body, timer.envelope)
  on conflict (key, service) where key is not null do update
  set consumer = excluded.consumer, id = excluded.id, event_id = excluded.event_id, due = excluded.due, type = excluded.type,
    subject = excluded.subject, body = excluded.body, rounds = 0, error = null, first_failed_at = null, postponed = null, priority = null,
    envelope = eventing.envelope_under(excluded.envelope, jobs.claim::text || case when keeps_claimed then ' ' || jobs.id::text else '' end);
end $$;

-- Replaces the note `under` of an envelope, or removes it if `note` is null.
create or replace function eventing.envelope_under(envelope text, note text) returns text
language sql immutable as $$
  select regexp_replace(envelope, '(,"under":"[^"]*")?[}]$', '') || coalesce(',"under":"' || note || '"', '') || '}'
$$;

-- The event of a timer with another id and time. It is changed as text, because jsonb refuses some data. The attributes come before `data`.
create or replace function eventing.body_of_run(body bytea, run_id uuid, planned_time text) returns bytea
language sql stable as $$
  select convert_to(
    regexp_replace(
      regexp_replace(convert_from(body, 'UTF8'), '(?<=[{,]"id":")[^"]*', run_id::text),
      '(?<=[{,]"time":")[^"]*', planned_time),
    'UTF8')
$$;

-- Replaces a run of a repeating timer with a later one, which inherits the claim. If both ids are equal, the run only moves to a later time. Does
-- nothing if the timer was replaced, cancelled or erased.
create or replace function eventing.replace_run(of_id uuid, next_id uuid, due_ms float8, planned_time text) returns void
language plpgsql set search_path = pg_catalog, pg_temp set enable_seqscan = off set jit = off as $$
declare
  timer record;
begin
  select consumer, subject, key, type into timer from eventing.jobs where id = of_id and strpos(envelope, '"repeat":{') > 0 for update;
  if not found then
    return;
  end if;
  if next_id = of_id then
    update eventing.jobs set due = to_timestamp(due_ms / 1000), body = eventing.body_of_run(body, of_id, planned_time) where id = of_id;
    return;
  end if;
  update eventing.jobs
  set id = next_id, event_id = next_id::text, due = to_timestamp(due_ms / 1000), body = eventing.body_of_run(body, next_id, planned_time),
    envelope = eventing.envelope_under(envelope, claim::text), rounds = 0, error = null, first_failed_at = null, postponed = null, priority = null
  where id = of_id;
  insert into eventing.fired_timers (subject, id, consumer, key, type)
  values (timer.subject, of_id, timer.consumer, timer.key, timer.type) on conflict do nothing;
end $$;

-- The timers among the given ones that are still to run. These functions take no lock.
create or replace function eventing.find_default_timers(of_keys text[], of_ids text[])
returns table (timer_id text, timer_key text, timer_subject text, timer_claim uuid, is_repeating boolean)
language plpgsql stable set search_path = pg_catalog, pg_temp
set enable_seqscan = off set jit = off set plan_cache_mode = force_generic_plan as $$
begin
  return query
    select wanted, key, subject, claim, false
    from eventing.timers,
      unnest(array[id::text, case when starts_with(metadata ->> '_under', claim::text) then split_part(metadata ->> '_under', ' ', 2) end]) wanted
    where key = any (of_keys) and wanted = any (of_ids);
end $$;

create or replace function eventing.find_named_timers(of_keys text[], of_ids text[])
returns table (timer_id text, timer_key text, timer_subject text, timer_claim uuid, is_repeating boolean)
language plpgsql stable set search_path = pg_catalog, pg_temp
set enable_seqscan = off set jit = off set plan_cache_mode = force_generic_plan as $$
declare
  row_ids uuid[] := eventing.find_timer_ids(of_keys);
begin
  return query
    select wanted, key, subject, claim, wanted = id::text and strpos(envelope, '"repeat":{') > 0
    from eventing.jobs,
      unnest(array[id::text, case when starts_with(envelope::json ->> 'under', claim::text) then split_part(envelope::json ->> 'under', ' ', 2) end]) wanted
    where id = any (row_ids) and wanted = any (of_ids);
end $$;

-- Deletes a timer in the transaction of its handler, and records it as fired. Returns false if somebody else has cancelled or replaced it. With
-- `may_be_replaced`, it also counts if its successor waits under its claim. The record tells a later call that this transaction has fired it.
create or replace function eventing.fire_default_timer(of_key text, of_id uuid, of_subject text, of_claim uuid, may_be_replaced boolean)
returns boolean
language plpgsql set search_path = pg_catalog, pg_temp set enable_seqscan = off set jit = off as $$
declare
  timer record;
begin
  delete from eventing.timers where key = of_key and coalesce(id = of_id, false) returning service, type into timer;
  if found then
    insert into eventing.fired_timers (subject, id, consumer, key, type)
    values (of_subject, of_id, timer.service, of_key, timer.type) on conflict do nothing;
    return true;
  end if;
  if may_be_replaced then
    -- No later step settles a timer of the default consumer, so its successor is released here.
    update eventing.timers set claim = null, claimed_until = null where key = of_key and claim = of_claim and claimed_until is not null;
    if found then
      return true;
    end if;
  end if;
  return exists (select from eventing.fired_timers where subject = of_subject and id = of_id);
end $$;

-- Like `fire_default_timer`. `keeps_row` leaves the row and its claim: for the next run, or so that a successor waits until the handler has ended.
create or replace function eventing.fire_named_timer(
  of_key text, of_id uuid, of_subject text, of_claim uuid, may_be_replaced boolean, keeps_row boolean) returns boolean
language plpgsql set search_path = pg_catalog, pg_temp set enable_seqscan = off set jit = off as $$
declare
  timer record;
  row_ids uuid[];
begin
  if keeps_row then
    select consumer, type into timer from eventing.jobs where id = of_id for update;
  else
    delete from eventing.jobs where id = of_id returning consumer, type into timer;
  end if;
  if found then
    insert into eventing.fired_timers (subject, id, consumer, key, type)
    values (of_subject, of_id, timer.consumer, of_key, timer.type) on conflict do nothing;
    return true;
  end if;
  if may_be_replaced then
    row_ids := eventing.find_timer_ids(array[of_key]);
    if exists (select from eventing.jobs where id = any (row_ids) and claim = of_claim and claimed_until is not null) then
      -- From now on, find_named_timers no longer finds the timer that has fired.
      update eventing.jobs set envelope = replace(envelope, ' ' || of_id::text, '')
      where id = any (row_ids) and strpos(envelope, ' ' || of_id::text) > 0;
      return true;
    end if;
  end if;
  return exists (select from eventing.fired_timers where subject = of_subject and id = of_id);
end $$;
