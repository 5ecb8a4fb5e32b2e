-- Schema version 13. It changes no table, so it can be applied beside handlers that run for a long time.
--
-- Nothing uses these three functions, their triggers or the table eventing.lanes any more. 0.11.0 refuses to start without them, so the
-- functions only lose their bodies here. Retention and erasure leave out refused events by themselves, and only 0.3.0 calls claim_from_lanes.
create or replace function eventing.keep_refused() returns trigger
language plpgsql set search_path = pg_catalog, pg_temp as $$ begin return old; end $$;

create or replace function eventing.forward_lane() returns trigger
language plpgsql set search_path = pg_catalog, pg_temp as $$ begin return null; end $$;

create or replace function eventing.claim_from_lanes(of_consumer text, of_priorities integer[], woken text[], new_claim uuid, claim_ms float8,
  most integer, most_bytes integer, per_turn integer, most_running integer, spacing_ms float8) returns text
language plpgsql set search_path = pg_catalog, pg_temp as $$ begin raise 'Stop this instance, because the schema eventing is too new for it.'; end $$;
