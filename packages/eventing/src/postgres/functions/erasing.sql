-- Stopping the work that `erase` cannot delete, because it is in the memory of an instance or in RabbitMQ. See jobs/erase.ts.

-- Keeps a consumer from handling an event, by adding its inbox record. Returns false if a handler's transaction is handling the event, because that
-- transaction holds the record. The second record lets a handler without a transaction that has already begun commit its work.
create or replace function eventing.skip_event(of_consumer text, of_source text, of_id text) returns boolean
language plpgsql set search_path = pg_catalog, pg_temp set lock_timeout = '10ms' set enable_seqscan = off set jit = off as $$
begin
  if of_source is null or exists (select from eventing.inbox where source = of_source and id = of_id and service = of_consumer) then
    return true;
  end if;
  begin
    insert into eventing.inbox (service, source, id, tries) values (of_consumer, of_source, of_id, 0) on conflict do nothing;
    if found then
      insert into eventing.inbox (service, source, id, tries) values (of_consumer, of_source, of_id || ' erased', 0) on conflict do nothing;
    end if;
    return true;
  exception when lock_not_available then
    return false;
  end;
end $$;

-- Keeps a service's own consumers from handling an event of its log. Returns whether the row may be deleted. Once the event is published, the
-- consumers whose queue is in this database are left out, because their copies are deleted. A running saga may need the event to end.
create or replace function eventing.release_logged_event(
  of_service text, of_source text, of_id text, of_type text, of_subject text, is_published boolean) returns boolean
language plpgsql set search_path = pg_catalog, pg_temp as $$
declare
  is_running boolean;
begin
  select bool_or(not eventing.skip_event(consumer, of_source, of_id)) into is_running
  from eventing.consumers
  where service = of_service and exchange is null
    and not (is_published and exists (select from eventing.queues where consumer = consumers.consumer and not has_broker))
    and not exists (
      select from eventing.sagas where consumer = consumers.consumer and subject = of_subject and started_at is not null and ended_at is null)
    and eventing.matches_patterns(patterns, of_type);
  return is_published and is_running is not true;
end $$;

-- Keeps a job that was claimed from beginning, and a repeating timer from repeating. Returns whether the row may be deleted. While its claim is
-- valid, it stays until the worker has skipped or finished it, because only the worker knows whether a handler without a transaction has begun.
create or replace function eventing.release_claimed_job(of_id uuid) returns boolean
language plpgsql set search_path = pg_catalog, pg_temp set enable_seqscan = off set jit = off as $$
declare
  job eventing.jobs;
  of_source text;
  is_skipped boolean;
begin
  select * into job from eventing.jobs where id = of_id;
  if job.key is null then
    of_source := coalesce(job.source, '/' || job.service, substring(encode(job.body, 'escape') from '"source":"([^"]*)"'));
  else
    of_source := '/timers';
  end if;
  is_skipped := eventing.skip_event(job.consumer, of_source, job.event_id);
  if is_skipped and job.claimed_until < now() then
    return true;
  end if;
  if job.key is not null and strpos(job.envelope, '"repeat":{') > 0 then
    update eventing.jobs set envelope = regexp_replace(envelope, ',"repeat":[{][^}]*[}]', '') where id = job.id;
  end if;
  return false;
end $$;

-- Whether a message has these attributes. A message can have any format, and jsonb refuses the escapes of NUL and of half a surrogate pair.
create or replace function eventing.has_attributes(body bytea, attributes jsonb) returns boolean
language plpgsql set search_path = pg_catalog, pg_temp as $$
begin
  begin
    return convert_from(body, 'UTF8')::jsonb @> attributes;
  exception when data_exception then
    return regexp_replace(convert_from(body, 'UTF8'), '(' || repeat(chr(92), 2) || 'u)(0000|[dD][89a-fA-F]..)', chr(92) || '1fffd', 'g')::jsonb
      @> attributes;
  end;
exception when data_exception or statement_too_complex then
  return false;
end $$;
