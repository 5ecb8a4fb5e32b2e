-- The functions of the library's triggers. Seed scripts turn triggers off, so each comment also says why the library works without its trigger.

-- Logical replication does not copy sequences, so this makes sure that the positions of the log go on growing. In a serializable transaction,
-- reading the log conflicts with other writers: there it is enough that a relay has run on this server.
create or replace function eventing.repair_positions() returns void
language plpgsql security definer set search_path = pg_catalog, pg_temp as $$
declare
  newest bigint := (select max((marks #>> '{next,newest}')::bigint) from eventing.relays);
begin
  if current_setting('transaction_isolation') <> 'serializable'
    or not exists (select from eventing.relays where (marks #>> '{next,origin}')::timestamptz = pg_postmaster_start_time()) then
    newest := greatest(newest, (select max(position) from eventing.event_log));
  end if;
  if newest > (select last_value - (not is_called)::integer from eventing.event_log_position_seq) then
    perform pg_advisory_xact_lock(1868000005);
    perform setval('eventing.event_log_position_seq', newest) from eventing.event_log_position_seq
    where newest > last_value - (not is_called)::integer;
  end if;
end $$;

-- Runs once in each session, before its first event. `start` and `prepare` repair the positions too.
create or replace function eventing.check_positions() returns trigger
language plpgsql security definer set search_path = pg_catalog, pg_temp as $$
begin
  perform eventing.repair_positions();
  perform set_config('eventing.positions', 'checked', false);
  return null;
end $$;

-- Runs at the commit, by which time a handler may have taken a role without rights in this schema. Without the trigger, `set_timer` applies the
-- request itself.
create or replace function eventing.on_timer_request() returns trigger
language plpgsql security definer set search_path = pg_catalog, pg_temp as $$
begin
  perform eventing.apply_timer_request(new);
  return null;
end $$;
