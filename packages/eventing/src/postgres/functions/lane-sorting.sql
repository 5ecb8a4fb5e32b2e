-- Any relay adds plain rows to eventing.jobs. Only the consumer knows its options and its message format, so it reads the new rows, and then gives
-- each its group and priority. Events and timers have an index each, so every search is written out for both.

-- Returns the due jobs without a priority, from a position on. The last row has no body. If it has an id, it is the position from which to continue.
-- Otherwise its `due` says when the next such job is due, if that is soon.
create or replace function eventing.find_unsorted(of_consumer text, is_timers boolean, since timestamptz, since_id uuid)
returns table (job_id uuid, job_due timestamptz, job_body text, job_envelope text)
language plpgsql stable set search_path = pg_catalog, pg_temp
set plan_cache_mode = force_generic_plan set enable_seqscan = off set enable_bitmapscan = off set enable_sort = off set jit = off as $$
declare
  max_passed constant integer := 10000;
  max_jobs constant integer := 500;
  max_bytes constant integer := 4 * 1024 * 1024;
  job record;
  jobs integer := 0;
  bytes bigint := 0;
begin
  for job in
    select * from (
      select *, row_number() over () = max_passed as is_last from (
        (select id, due, priority, body, envelope from eventing.jobs
         where not is_timers and consumer = of_consumer and key is null and (due, id) >= (since, since_id) and due <= now()
         order by due, id limit max_passed)
        union all
        (select id, due, priority, body, envelope from eventing.jobs
         where is_timers and consumer = of_consumer and key is not null and (due, id) >= (since, since_id) and due <= now()
         order by due, id limit max_passed)) ahead) numbered
    where priority is null or is_last
  loop
    if job.priority is null then
      return query values (job.id, job.due, encode(job.body, 'base64'), job.envelope);
      jobs := jobs + 1;
      bytes := bytes + octet_length(job.body);
    end if;
    if job.is_last or jobs >= max_jobs or bytes >= max_bytes then
      return query values (job.id, job.due, null::text, null::text);
      return;
    end if;
  end loop;
  return query values (null::uuid, eventing.first_due_unsorted(of_consumer, is_timers, now() + interval '1 microsecond'), null::text, null::text);
end $$;

-- For the poll: when the first job without a priority is due, if that is within two seconds.
create or replace function eventing.first_due_unsorted(of_consumer text, is_timers boolean, since timestamptz) returns timestamptz
language plpgsql stable set search_path = pg_catalog, pg_temp
set plan_cache_mode = force_generic_plan set enable_seqscan = off set enable_bitmapscan = off set enable_sort = off set jit = off as $$
begin
  if is_timers then
    return (
      select due from eventing.jobs
      where consumer = of_consumer and key is not null and priority is null and due >= since and due < now() + interval '2 s'
      order by due limit 1);
  end if;
  return (
    select due from eventing.jobs
    where consumer = of_consumer and key is null and priority is null and due >= since and due < now() + interval '2 s'
    order by due limit 1);
end $$;

-- `lanes` has the priority, the group and the source of each job, by its id. A job that is locked is left to the next poll.
create or replace function eventing.sort_jobs(of_consumer text, lanes jsonb) returns void
language plpgsql set search_path = pg_catalog, pg_temp
set plan_cache_mode = force_generic_plan set enable_seqscan = off set enable_bitmapscan = off set jit = off as $$
declare
  ids uuid[] := array(select jsonb_object_keys(lanes)::uuid);
  groups text[];
  priorities smallint[];
  dues timestamptz[];
begin
  with sorted as (
    update eventing.jobs
    set priority = (lanes -> id::text ->> 'priority')::smallint, group_key = lanes -> id::text ->> 'group', source = lanes -> id::text ->> 'source'
    where ctid = any (array(select ctid from eventing.jobs where id = any (ids) and priority is null for update skip locked))
    returning priority, group_key, due)
  select array_agg(group_key), array_agg(priority), array_agg(first_due) into groups, priorities, dues
  from (select group_key, priority, min(due) as first_due from sorted group by group_key, priority order by first_due) lane;
  if groups is not null then
    perform eventing.open_lanes(of_consumer, groups, priorities, dues);
  end if;
end $$;

-- Makes lanes due that have new jobs, in the order of the arrays. `dues` has the time of the first new job of each.
create or replace function eventing.open_lanes(of_consumer text, groups text[], priorities smallint[], dues timestamptz[]) returns void
language plpgsql set search_path = pg_catalog, pg_temp
set plan_cache_mode = force_generic_plan set enable_seqscan = off set enable_bitmapscan = off set enable_sort = off set jit = off as $$
declare
  locked_at timestamptz := (eventing.lock_lanes(of_consumer, priorities)).locked_at;
  moment timestamptz := locked_at;
  opened record;
  lane eventing.group_lanes;
begin
  for opened in select * from unnest(groups, priorities, dues) as opened (group_key, priority, first_due) loop
    moment := moment + interval '1 microsecond';
    select * into lane from eventing.group_lanes
    where consumer = of_consumer and group_key = opened.group_key and priority = opened.priority order by written_at desc limit 1;
    if not found then
      insert into eventing.group_lanes (consumer, group_key, priority, written_at, due, since)
      values (of_consumer, opened.group_key, opened.priority, locked_at, moment, opened.first_due);
    elsif lane.due > moment or lane.since >= opened.first_due then
      lane.due := least(lane.due, moment);
      if lane.since >= opened.first_due then
        lane.since := opened.first_due;
        lane.since_id := '00000000-0000-0000-0000-000000000000';
      end if;
      perform eventing.store_lane(lane, locked_at);
    end if;
  end loop;
end $$;
