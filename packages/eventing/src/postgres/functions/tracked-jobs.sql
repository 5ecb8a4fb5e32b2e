-- How the jobs of consumers with `trackJobs` end, see jobs/results.ts.

-- Removes the cancelled jobs from a JSON list of inbox records.
create or replace function eventing.without_cancelled_jobs(of_consumer text, records json) returns json
language plpgsql stable set search_path = pg_catalog, pg_temp
set enable_seqscan = off set jit = off set plan_cache_mode = force_generic_plan as $$
begin
  -- OFFSET 0 makes PostgreSQL look up each job, also without statistics.
  return (
    select coalesce(json_agg(job), '[]') from json_array_elements(records) job
    where not exists (
      select from eventing.job_results
      where event_id = job ->> 'id' and source = job ->> 'source' and consumer = of_consumer and state = 'cancelled' offset 0));
end $$;

-- Records how jobs ended, and returns 'recorded'. `done` and `cancelled` are final, so if a job has one of these states, it returns that state.
--
-- A transaction that has cancelled a job holds its row, and may then wait for a row that the job's handler has changed. PostgreSQL would end that
-- deadlock by failing whichever has waited for `deadlock_timeout`, which is usually the request. So this function waits in short steps, and fails
-- first if the cancelling transaction waits too. `cancelJob` marks that transaction with a shared advisory lock.
create or replace function eventing.record_jobs(of_consumer text, new_state text, jobs json) returns text
language plpgsql set search_path = pg_catalog, pg_temp
set lock_timeout = '250ms' set enable_seqscan = off set jit = off set plan_cache_mode = force_generic_plan as $$
declare
  max_steps constant integer := 40;
  recorded integer;
begin
  for step in 1..max_steps loop
    -- Reading pg_locks is slow, and nobody can have waited long for a young transaction.
    if clock_timestamp() - now() > current_setting('deadlock_timeout')::interval - interval '500 milliseconds' then
      perform from pg_catalog.pg_locks
      where locktype = 'advisory' and classid = 1868000011 and objsubid = 2
        and objid in (select (hashtext(of_consumer || ' ' || (job ->> 'id')) & 1023)::oid from json_array_elements(jobs) job)
        and database = (select oid from pg_catalog.pg_database where datname = current_database())
        and cardinality(pg_blocking_pids(pid)) > 0;
      if found then
        raise 'a transaction that cancels the job is waiting for a lock' using errcode = 'lock_not_available';
      end if;
    end if;
    begin
      insert into eventing.job_results as known (consumer, state, ended_at, source, event_id, attempt, error, result, subject, extensions)
      select of_consumer, new_state, clock_timestamp(), job.*
      from json_to_recordset(jobs) as job (source text, id text, attempt integer, error text, result text, subject text, extensions jsonb)
      order by id, source
      on conflict (event_id, source, consumer) do update
      set state = excluded.state, ended_at = excluded.ended_at, attempt = excluded.attempt, error = excluded.error, result = excluded.result,
        subject = coalesce(excluded.subject, known.subject), extensions = coalesce(excluded.extensions, known.extensions)
      where known.state not in ('done', 'cancelled');
      get diagnostics recorded = row_count;
      exit;
    exception when lock_not_available then
      if step = max_steps then
        raise;
      end if;
    end;
  end loop;

  if recorded = json_array_length(jobs) then
    return 'recorded';
  elsif json_array_length(eventing.without_cancelled_jobs(of_consumer, jobs)) < json_array_length(jobs) then
    return 'cancelled';
  end if;
  return 'done';
end $$;

-- The last statement of a handler's transaction. It fails if a job was cancelled, so COMMIT can be sent without waiting for its answer. Then it
-- returns to the role that the handler had taken, which its deferred triggers may need (see roles.ts). The result is always true.
create or replace function eventing.record_handled_jobs(of_consumer text, new_state text, jobs json) returns boolean
language plpgsql set search_path = pg_catalog, pg_temp as $$
declare
  handler_role text := current_setting('eventing.handler_role', true);
begin
  if eventing.record_jobs(of_consumer, new_state, jobs) = 'cancelled' then
    raise 'the job was cancelled' using errcode = 'P0C01';
  end if;
  if handler_role <> '' then
    perform set_config('role', handler_role, true);
  end if;
  return true;
end $$;

-- Does what record_handled_jobs does, for a single job. Nearly every job has no row yet, and then needs neither JSON nor another function. It calls
-- record_handled_jobs if the row exists or is locked, if the handler has changed its role, or if the transaction has run for nearly `deadlock_timeout`.
create or replace function eventing.record_handled_job(of_consumer text, new_state text, of_source text, of_id text, of_attempt integer,
  of_result text, of_subject text, of_extensions jsonb) returns boolean
language plpgsql set search_path = pg_catalog, pg_temp set lock_timeout = '250ms' as $$
declare
  has_role boolean := coalesce(current_setting('eventing.handler_role', true), '') <> '';
  is_old boolean := clock_timestamp() - now() > current_setting('deadlock_timeout')::interval - interval '500 milliseconds';
begin
  if not has_role and not is_old then
    begin
      insert into eventing.job_results (consumer, state, ended_at, source, event_id, attempt, result, subject, extensions)
      values (of_consumer, new_state, clock_timestamp(), of_source, of_id, of_attempt, of_result, of_subject, of_extensions)
      on conflict do nothing;
      if found then
        return true;
      end if;
    exception when lock_not_available then
      null;
    end;
  end if;
  return eventing.record_handled_jobs(of_consumer, new_state, json_build_array(json_build_object(
    'source', of_source, 'id', of_id, 'attempt', of_attempt, 'result', of_result, 'subject', of_subject, 'extensions', of_extensions)));
end $$;

-- Whether one of a JSON list of topic patterns matches a type, as in core/topics.ts. chr(92) is the backslash, which escapes the special
-- characters of a word.
create or replace function eventing.matches_patterns(patterns jsonb, type text) returns boolean
language sql immutable as $$
  select exists (
    select from jsonb_array_elements_text(patterns) pattern
    where '.' || type ~ ('^' || (
      select string_agg(
        case word
          when '#' then '([.][^.]*)*'
          when '*' then '[.][^.]*'
          else '[.]' || regexp_replace(word, '[][' || repeat(chr(92), 2) || '^$|?*+(){}]', repeat(chr(92), 3) || '&', 'g') end,
        '' order by place)
      from unnest(string_to_array(pattern, '.')) with ordinality words (word, place)) || '$'))
$$;

-- Called when an event is published with a given id. If a consumer that receives it has recorded that id as failed, the record is deleted, so that
-- `getJob` waits for the new run. A role that may only publish leaves the record.
create or replace function eventing.forget_failed_job(of_source text, of_id text, of_type text) returns boolean
language plpgsql set search_path = pg_catalog, pg_temp set enable_seqscan = off set jit = off set plan_cache_mode = force_generic_plan as $$
begin
  if not (has_table_privilege('eventing.job_results', 'delete') and has_table_privilege('eventing.consumers', 'select')) then
    return false;
  end if;
  delete from eventing.job_results
  where event_id = of_id and source = of_source and state = 'failed'
    and (select eventing.matches_patterns(patterns, of_type) from eventing.consumers where consumer = job_results.consumer);
  return found;
end $$;
