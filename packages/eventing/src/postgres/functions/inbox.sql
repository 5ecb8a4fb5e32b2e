-- The first statement of nearly every handler's transaction. It does for one event what add_to_inbox does for a list, without the cost of JSON,
-- sorting and a set of rows. Returns false if the event was handled before, or if it was cancelled and `skips_cancelled` is set.
--
-- It does not wait long for a record that another transaction holds, because the host of that transaction may have vanished. The advisory lock
-- shows in pg_locks which instance a transaction belongs to.
create or replace function eventing.add_event_to_inbox(of_consumer text, of_instance text, of_source text, of_id text, time_ms float8,
  of_tries integer, skips_cancelled boolean) returns boolean
language plpgsql set search_path = pg_catalog, pg_temp set lock_timeout = '250ms' as $$
declare
  -- An assignment is cheaper than PERFORM, which starts a query.
  locked text := pg_advisory_xact_lock_shared(1868000006, hashtext(of_instance));
begin
  if skips_cancelled and eventing.is_cancelled(of_consumer, of_source, of_id) then
    return false;
  end if;
  insert into eventing.inbox (service, source, id, event_time, tries)
  values (of_consumer, of_source, of_id, to_timestamp(time_ms / 1000), of_tries) on conflict do nothing;
  return found;
end $$;

-- Adds the records of a batch in one order, which prevents deadlocks. Returns the records that are new.
create or replace function eventing.add_to_inbox(of_consumer text, of_instance text, records json) returns table (added_source text, added_id text)
language plpgsql set search_path = pg_catalog, pg_temp set lock_timeout = '250ms' set plan_cache_mode = force_generic_plan as $$
begin
  perform pg_advisory_xact_lock_shared(1868000006, hashtext(of_instance));
  return query
    insert into eventing.inbox (service, source, id, event_time, tries)
    select of_consumer, source, id, to_timestamp(time / 1000), tries
    from json_to_recordset(records) as record (source text, id text, time float8, tries integer) order by source, id
    on conflict do nothing returning source, id;
end $$;

create or replace function eventing.is_cancelled(of_consumer text, of_source text, of_id text) returns boolean
language plpgsql stable set enable_seqscan = off set plan_cache_mode = force_generic_plan as $$
declare
  known_state text;
begin
  select state into known_state from eventing.job_results where event_id = of_id and source = of_source and consumer = of_consumer;
  return known_state is not distinct from 'cancelled';
end $$;
