-- Claims for consumers with `group`, `priorityBy` or `trackJobs`. Their jobs are rows of eventing.jobs, which lane-sorting.sql has given a group
-- and a priority. A claim visits the due lanes, highest priority first and then in turns, and takes only jobs that can start.
--
-- An old snapshot keeps the index entries of finished jobs and of earlier turns, so no search may pass them. The consumer's cursor says where its
-- due lanes begin, each lane says where its jobs begin, and each lane lists its running jobs.
--
-- The functions without settings of their own are steps of claim_lanes, and run with its settings.

-- Returns JSON with the ids of the claimed jobs. The result is small, so that a client which stops reading cannot keep the lock.
create or replace function eventing.claim_lanes(request eventing.lane_request) returns text
language plpgsql set search_path = pg_catalog, pg_temp
set plan_cache_mode = force_generic_plan set enable_seqscan = off set enable_bitmapscan = off set enable_sort = off set jit = off as $$
declare
  cursors eventing.lane_cursors := eventing.lock_lanes(request.consumer, '{}');
  moment timestamptz := cursors.locked_at;
  is_limited boolean := request.max_running is not null or request.spacing_ms is not null;
  of_priority smallint;
  lane eventing.group_lanes;
  obstacle record;
  plain record;
  taken record;
  -- The jobs of all turns are claimed by one update at the end, which is much cheaper than one for each.
  claimed_rows tid[] := '{}';
  claimed_ids uuid[] := '{}';
  claimed_turns uuid[] := '{}';
  reclaimed_ids uuid[] := '{}';
  claimed_subjects text[] := '{}';
  claimed_events bigint[] := '{}';
  turns_by_id jsonb;
  bytes bigint := 0;
  idle_visits integer := 0;
  has_yielded boolean := false;
  skipping_lanes integer := 0;
  has_more boolean := false;
begin
  perform eventing.record_starts(request, moment);
  perform eventing.wake_lanes(request, cursors.priorities, moment);

  if eventing.has_plain_turns(request, cursors.priorities) then
    of_priority := cursors.priorities[1];
    moment := greatest(clock_timestamp(), moment + interval '1 microsecond');
    plain := eventing.take_plain_turns(request, of_priority, cursors.reached[of_priority], moment);
    claimed_rows := plain.row_ids;
    claimed_ids := plain.ids;
    claimed_turns := plain.ids;
    bytes := plain.bytes;
    cursors.reached[of_priority] := plain.continue_from;
    moment := plain.ended_at;
  end if;

  <<priorities>>
  foreach of_priority in array cursors.priorities loop
    continue when (of_priority = 10) <> request.is_timers;
    loop
      has_more := cardinality(claimed_ids) >= request.max_jobs or bytes >= request.max_bytes or idle_visits >= 1000;
      exit priorities when has_more;

      moment := greatest(clock_timestamp(), moment + interval '1 microsecond');
      select * into lane from eventing.group_lanes
      where consumer = request.consumer and priority = of_priority and isfinite(due) and due between cursors.reached[of_priority] and moment
      order by due limit 1;
      cursors.reached[of_priority] := coalesce(lane.due, moment);
      exit when not found;

      -- A lane that this claim has visited already is up to date, and lists jobs whose rows are not claimed yet.
      if lane.written_at <= cursors.locked_at and lane.running <> '{}' then
        lane := eventing.refresh_lane(lane, moment);
      end if;

      if is_limited then
        obstacle := eventing.find_obstacle(request, cursors, lane, moment);
        if obstacle.until is not null then
          has_yielded := has_yielded or obstacle.is_rival;
          idle_visits := idle_visits + 1;
          lane.due := obstacle.until;
          lane.waits_for := 'limit';
          perform eventing.store_lane(lane, moment);
          continue;
        end if;
      end if;

      taken := eventing.take_turn(request, lane, moment,
        least(request.max_per_turn, request.max_jobs - cardinality(claimed_ids)), request.max_bytes - bytes, claimed_ids, claimed_subjects, claimed_events,
        skipping_lanes);
      if taken.skipped > 0 then
        skipping_lanes := skipping_lanes + 1;
      end if;
      if taken.ids = '{}' then
        idle_visits := idle_visits + 1;
        continue;
      end if;
      claimed_rows := claimed_rows || taken.row_ids;
      claimed_ids := claimed_ids || taken.ids;
      claimed_turns := claimed_turns || array_fill(taken.ids[1], array[cardinality(taken.ids)]);
      reclaimed_ids := reclaimed_ids || taken.reclaimed_ids;
      claimed_subjects := claimed_subjects || taken.subjects;
      claimed_events := claimed_events || taken.events;
      bytes := bytes + taken.bytes;
      if request.spacing_ms is not null then
        perform eventing.reserve_start(request, lane.group_key, taken.ids[1], moment);
      end if;
    end loop;
  end loop;

  -- Setting the turn makes PostgreSQL write the job's body and index entries again. So a job without one counts as its own turn, and it is set
  -- only where that would be wrong: for a timer, whose id can change, for a rate limit, which names the turn, and for a batch under a limit.
  if request.is_timers or request.spacing_ms is not null or (request.max_running is not null and request.max_per_turn > 1) then
    turns_by_id := jsonb_object(claimed_ids::text[], claimed_turns::text[]);
  end if;
  -- A row that was changed or locked meanwhile is not claimed, and its lane finds it again when the claim would have expired.
  update eventing.jobs
  set claim = request.claim, claimed_until = moment + request.lease_ms * interval '1 ms', turn = (turns_by_id ->> id::text)::uuid
  where ctid = any (array(select ctid from eventing.jobs where ctid = any (claimed_rows) for update skip locked));

  update eventing.lane_cursors set reached = cursors.reached where consumer = cursors.consumer and version = cursors.version;
  return json_build_object('claimed', claimed_ids, 'reclaimed', reclaimed_ids, 'hasYielded', has_yielded, 'hasSkipped', skipping_lanes > 0,
    'nextMs', case when has_more then 0
      else ceil(extract(epoch from eventing.first_due_lanes(request.consumer, request.is_timers) - clock_timestamp()) * 1000) end);
end $$;

-- Changes of a consumer's lanes take turns, so that limits hold across instances. Every lane that a change writes is due at `locked_at` or later,
-- so it lies ahead of the cursor. Under REPEATABLE READ, the update fails a statement that cannot see the previous change, and that is repeated.
create or replace function eventing.lock_lanes(of_consumer text, new_priorities smallint[]) returns eventing.lane_cursors
language plpgsql as $$
declare
  cursors eventing.lane_cursors;
begin
  perform pg_advisory_xact_lock(1868000007, hashtext(of_consumer));
  select * into cursors from eventing.lane_cursors where consumer = of_consumer order by version desc limit 1;
  if not found then
    -- Version 0 stays, so that a statement which cannot see these rows yet fails here too.
    insert into eventing.lane_cursors (consumer, version) values (of_consumer, 0), (of_consumer, 1) on conflict do nothing;
    select * into cursors from eventing.lane_cursors where consumer = of_consumer and version = 1;
  end if;

  -- The server's clock was set back, or a failover has brought another clock.
  if clock_timestamp() < any (cursors.reached) then
    cursors.reached := array_fill(timestamptz '-infinity', array[11], array[0]);
  end if;
  if not cursors.priorities @> new_priorities then
    cursors.priorities := array(select priority from generate_series(10, 0, -1) priority where priority = any (cursors.priorities || new_priorities));
  end if;
  update eventing.lane_cursors
  set version = version + 1, locked_at = clock_timestamp(), priorities = cursors.priorities, reached = cursors.reached
  where consumer = of_consumer and version = cursors.version
  returning * into cursors;
  return cursors;
end $$;

create or replace function eventing.lanes_of_group(of_consumer text, of_group text, priorities smallint[]) returns setof eventing.group_lanes
language sql stable as $$
  select lane.* from unnest(priorities) wanted, lateral (
    select * from eventing.group_lanes where consumer = of_consumer and group_key = of_group and priority = wanted
    order by written_at desc limit 1) lane
$$;

-- A waiting lane is looked at once per minute, which finds jobs that others have made due earlier, such as an operator.
create or replace function eventing.store_lane(lane eventing.group_lanes, moment timestamptz) returns void
language plpgsql as $$
begin
  update eventing.group_lanes
  set written_at = moment, due = least(lane.due, moment + interval '1 minute'), waits_for = lane.waits_for,
    since = lane.since, since_id = lane.since_id, checked_at = lane.checked_at, last_turn_at = lane.last_turn_at,
    running = lane.running, turns = lane.turns, first_claim_ends = lane.first_claim_ends
  where consumer = lane.consumer and group_key = lane.group_key and priority = lane.priority and written_at = lane.written_at;
end $$;

-- A job that has ended frees its group's waiting lanes. A job that has returned to the queue concerns its own lane too. If a worker dies before it
-- has told this, the lanes continue when its claims would have expired.
create or replace function eventing.wake_lanes(request eventing.lane_request, priorities smallint[], moment timestamptz) returns void
language plpgsql as $$
declare
  lane eventing.group_lanes;
begin
  for lane in
    select waiting.* from unnest(request.freed_groups || request.returned_groups) woken,
      eventing.lanes_of_group(request.consumer, woken, priorities) waiting
    where waiting.due > moment and (waiting.waits_for is not null or (waiting.running <> '{}' and woken = any (request.returned_groups)))
  loop
    lane.due := moment;
    perform eventing.store_lane(lane, moment);
  end loop;
end $$;

-- Drops the jobs from `running` that no longer have a valid claim. If one of them is still in the queue, the lane begins with it again.
create or replace function eventing.refresh_lane(inout lane eventing.group_lanes, moment timestamptz)
language plpgsql stable as $$
declare
  ids uuid[];
  first_returned timestamptz;
begin
  -- A timer that is set again while it runs gets a new id, and keeps its claim.
  if lane.priority = 10 then
    ids := eventing.find_timer_ids(lane.running);
  else
    ids := lane.running;
  end if;

  select coalesce(array_agg(coalesce(key, id::text)) filter (where claimed_until >= moment), '{}'),
    coalesce(array_agg(distinct coalesce(turn, id)) filter (where claimed_until >= moment), '{}'),
    min(greatest(claimed_until, moment + interval '100 ms')) filter (where claimed_until >= moment),
    min(due) filter (where claimed_until is null or claimed_until < moment)
  into lane.running, lane.turns, lane.first_claim_ends, first_returned
  from eventing.jobs where id = any (ids) and coalesce(consumer = lane.consumer, false);

  if first_returned <= lane.since then
    lane.since := first_returned;
    lane.since_id := '00000000-0000-0000-0000-000000000000';
  end if;
end $$;

-- Until when the limits of its group keep a lane from taking a turn, or null if it may take one now. `is_rival` means that a lane of the other
-- kind goes first, timers or events, which another statement claims.
create or replace function eventing.find_obstacle(request eventing.lane_request, cursors eventing.lane_cursors, lane eventing.group_lanes,
  moment timestamptz, out until timestamptz, out is_rival boolean)
language plpgsql as $$
declare
  other eventing.group_lanes;
  turns uuid[] := lane.turns;
  first_claim_ends timestamptz := lane.first_claim_ends;
  own_last_turn timestamptz := lane.last_turn_at;
  rival_last_turn timestamptz := '-infinity';
  rival eventing.group_lanes;
  urgent eventing.group_lanes;
begin
  is_rival := false;
  if cardinality(cursors.priorities) > 1 then
    for other in select * from eventing.lanes_of_group(lane.consumer, lane.group_key, array_remove(cursors.priorities, lane.priority)) loop
      if other.written_at <= cursors.locked_at and other.running <> '{}' then
        other := eventing.refresh_lane(other, moment);
      end if;
      turns := turns || other.turns;
      first_claim_ends := least(first_claim_ends, other.first_claim_ends);
      if (other.priority = 10) = (lane.priority = 10) then
        own_last_turn := greatest(own_last_turn, other.last_turn_at);
        if other.priority > lane.priority and (other.due <= moment or other.waits_for = 'limit') then
          urgent := other;
        end if;
      else
        rival_last_turn := greatest(rival_last_turn, other.last_turn_at);
        -- A lane that has been due for longer has no worker with a free slot.
        if other.due between moment - interval '3 s' and moment or (other.due > moment and other.waits_for = 'limit') then
          rival := other;
        end if;
      end if;
    end loop;
  end if;

  -- A slow claim may have read that time a while ago, and a lane that is stored with a past time could lie behind the cursor forever.
  first_claim_ends := greatest(first_claim_ends, moment + interval '100 ms');
  if request.spacing_ms is not null then
    until := eventing.find_next_start(request, lane.group_key, turns, first_claim_ends, moment);
  end if;
  if until is null and cardinality(turns) >= request.max_running then
    until := first_claim_ends;
  end if;
  if until is not null then
    return;
  end if;

  -- The group has room, which goes to its more urgent jobs first. Timers and events take turns for the last of it, and timers begin.
  if rival.due is not null and (request.spacing_ms is not null or cardinality(turns) = request.max_running - 1) then
    is_rival := rival_last_turn < own_last_turn or (rival_last_turn = own_last_turn and rival.priority = 10);
  end if;
  if is_rival then
    urgent := rival;
  end if;
  if urgent.due > moment then
    urgent.due := moment;
    perform eventing.store_lane(urgent, moment);
  end if;
  if urgent.due is not null then
    until := moment + interval '50 ms';
  end if;
end $$;

-- Whether each turn of this claim is one job, and what one lane takes cannot keep another lane from taking its job.
create or replace function eventing.has_plain_turns(request eventing.lane_request, priorities smallint[]) returns boolean
language sql immutable as $$
  select request.max_per_turn = 1 and request.max_jobs > 1 and request.max_per_subject >= request.max_jobs
    and request.spacing_ms is null and not request.has_unique_ids
    and not request.is_timers and cardinality(priorities) = 1 and priorities[1] <> 10
$$;

-- Does what take_turn would do for the lanes that need no decision, because their earlier jobs are gone and their first job can start. One
-- statement for all of them costs a fraction of their visits. The condition of the join selects them, and leaves the other lanes without a job.
-- A group that has no running job is below any `max_running`.
--
-- It looks at no more lanes than the claim wants jobs, so the claim has room left for each lane that it leaves out. Those lanes stay in front,
-- from `continue_from` on, and the others move to the back in their order.
create or replace function eventing.take_plain_turns(request eventing.lane_request, of_priority smallint, reached timestamptz, moment timestamptz,
  out row_ids tid[], out ids uuid[], out bytes bigint, out continue_from timestamptz, out ended_at timestamptz)
language plpgsql set enable_hashjoin = off set enable_mergejoin = off as $$
declare
  claim_ends timestamptz := moment + request.lease_ms * interval '1 ms';
begin
  with first_lanes as (
    select ctid as lane_row, *, moment + row_number() over (order by due rows current row) * interval '1 microsecond' as turn_at
    from eventing.group_lanes
    where consumer = request.consumer and priority = of_priority and isfinite(due) and due between reached and moment
    order by due limit request.max_jobs),
  visit as (
    select lane.lane_row, lane.due as lane_due, lane.turn_at, job.*
    from first_lanes lane
    left join lateral (
      select ctid as job_row, id, due, subject, claimed_until, octet_length(body) as size,
        lead(due, 1, 'infinity') over (order by due, id rows current row) as next_due
      from eventing.jobs
      where consumer = lane.consumer and priority = lane.priority and group_key = lane.group_key and (due, id) >= (lane.since, lane.since_id)
      order by due, id limit 1) job
    on job.due <= moment and job.claimed_until is null and job.subject <> all (request.busy_subjects)
      and job.size <= request.max_bytes / request.max_jobs
      and lane.checked_at between moment - interval '59 s' and moment
      and not exists (select from eventing.jobs where id = any (lane.running::uuid[]))),
  stored as (
    update eventing.group_lanes
    set written_at = turn_at, last_turn_at = turn_at, due = least(greatest(next_due, turn_at), claim_ends, turn_at + interval '1 minute'),
      waits_for = null, since = visit.due, since_id = visit.id, running = array[visit.id::text], turns = array[visit.id], first_claim_ends = claim_ends
    from visit
    where visit.id is not null and group_lanes.ctid = visit.lane_row)
  select coalesce(array_agg(job_row) filter (where id is not null), '{}'),
    coalesce(array_agg(id order by turn_at) filter (where id is not null), '{}'),
    coalesce(sum(size), 0),
    coalesce(min(lane_due) filter (where id is null), max(lane_due), reached),
    coalesce(max(turn_at), moment)
  into row_ids, ids, bytes, continue_from, ended_at
  from visit;
end $$;

-- Chooses the next jobs of a lane, and moves the lane to the back, or to the time at which it can continue. The id of the first job names the turn.
-- `events` has a hash of the source and the event id of each job.
create or replace function eventing.take_turn(request eventing.lane_request, lane eventing.group_lanes, moment timestamptz,
  max_jobs integer, max_bytes bigint, claimed_ids uuid[], claimed_subjects text[], claimed_events bigint[], skipping_lanes integer,
  out row_ids tid[], out ids uuid[], out reclaimed_ids uuid[], out subjects text[], out events bigint[], out bytes bigint, out skipped integer)
language plpgsql as $$
declare
  is_check_due boolean := lane.checked_at not between moment - interval '59 s' and moment;
  -- Once per minute, the search looks back for a job that became due behind the lane's cursor.
  look_from timestamptz := case when is_check_due then lane.since - interval '2 minutes' else lane.since end;
  look_from_id uuid := lane.since_id;
  job record;
  names text[] := '{}';
  next_due timestamptz;
  can_start boolean;
begin
  row_ids := '{}';
  ids := '{}';
  reclaimed_ids := '{}';
  subjects := '{}';
  events := '{}';
  bytes := 0;
  skipped := 0;
  for job in
    select ctid, id, coalesce(key, id::text) as name, due, subject, source, event_id, hashtextextended(concat(source, ' ', event_id), 0) as event,
      coalesce(turn, id) as turn, claimed_until, octet_length(body) as size
    from eventing.jobs
    where consumer = lane.consumer and priority = lane.priority and group_key = lane.group_key and (due, id) >= (look_from, look_from_id)
    order by due, id
  loop
    if job.due > moment or cardinality(ids) >= max_jobs or bytes >= max_bytes then
      next_due := greatest(job.due, moment);
      exit;
    end if;
    if skipped = 0 then
      lane.since := job.due;
      lane.since_id := job.id;
    end if;

    continue when job.id = any (claimed_ids);

    if job.claimed_until >= moment then
      -- An instance without these options may have claimed the job, or its worker has renewed a claim that had expired.
      if job.name <> all (lane.running) then
        lane.running := lane.running || job.name;
        lane.turns := array_remove(lane.turns, job.turn) || job.turn;
        lane.first_claim_ends := least(lane.first_claim_ends, greatest(job.claimed_until, moment + interval '100 ms'));
      end if;
      continue;
    end if;

    can_start := job.subject <> all (request.busy_subjects);
    if can_start and request.max_per_subject < request.max_jobs then
      can_start := cardinality(array_positions(claimed_subjects, job.subject)) + cardinality(array_positions(subjects, job.subject))
        < request.max_per_subject;
    end if;
    if can_start and request.has_unique_ids then
      perform from eventing.jobs where event_id = job.event_id and source is not null
        and coalesce(consumer = lane.consumer and source = job.source and claimed_until >= moment, false) limit 1;
      can_start := not found and job.event <> all (claimed_events) and job.event <> all (events);
    end if;
    -- A user's transaction can lock a timer for a long time, and that must not hold up the other timers of its lane.
    if can_start and request.is_timers then
      perform from eventing.jobs where ctid = job.ctid for update skip locked;
      can_start := found;
    end if;
    if not can_start then
      skipped := skipped + 1;
      exit when skipped >= 200;
      continue;
    end if;

    row_ids := row_ids || job.ctid;
    ids := ids || job.id;
    names := names || job.name;
    subjects := subjects || job.subject;
    events := events || job.event;
    bytes := bytes + job.size;
    if job.claimed_until is not null then
      reclaimed_ids := reclaimed_ids || job.id;
    end if;
  end loop;

  if ids <> '{}' then
    lane.running := lane.running || names;
    lane.turns := lane.turns || ids[1];
    lane.last_turn_at := moment;
    lane.first_claim_ends := least(lane.first_claim_ends, moment + request.lease_ms * interval '1 ms');
  end if;
  lane.waits_for := case when skipped > 0 then 'subject' end;
  lane.due := least(next_due, lane.first_claim_ends, case when skipped > 0 then eventing.next_visit(moment, skipping_lanes) end);

  -- An empty lane stays until its check, because a lane that came and went with each job would leave a growing number of dead rows to search.
  if is_check_due then
    lane.checked_at := moment;
    if lane.due is null then
      select due, id into lane.since, lane.since_id from eventing.jobs
      where consumer = lane.consumer and priority = lane.priority and group_key = lane.group_key order by due, id limit 1;
      if not found then
        delete from eventing.group_lanes
        where consumer = lane.consumer and group_key = lane.group_key and priority = lane.priority and written_at = lane.written_at;
        return;
      end if;
      lane.due := moment;
    end if;
  end if;
  lane.due := coalesce(lane.due, lane.checked_at + interval '1 minute');
  perform eventing.store_lane(lane, moment);
end $$;

-- When a lane with skipped jobs is due again. Another worker can take these jobs, so it waits only briefly. But if many groups wait for one subject,
-- their visits must not keep the claims busy. So lanes are due together, four times per second, and each waits longer than the one before it.
create or replace function eventing.next_visit(moment timestamptz, skipping_lanes integer) returns timestamptz
language sql stable as $$
  select to_timestamp(ceil(extract(epoch from moment + interval '50 ms' + skipping_lanes * interval '10 ms') * 4) / 4)
$$;

-- For the poll: when the first lane is due, if that is within two seconds.
create or replace function eventing.first_due_lanes(of_consumer text, is_timers boolean) returns timestamptz
language plpgsql stable set search_path = pg_catalog, pg_temp
set plan_cache_mode = force_generic_plan set enable_seqscan = off set enable_bitmapscan = off set enable_sort = off set jit = off as $$
declare
  cursors eventing.lane_cursors;
begin
  select * into cursors from eventing.lane_cursors where consumer = of_consumer order by version desc limit 1;
  return (
    select min(lane.due) from unnest(cursors.priorities) wanted, lateral (
      select due from eventing.group_lanes
      where consumer = of_consumer and priority = wanted and isfinite(due)
        and due >= least(cursors.reached[wanted], now()) and due < now() + interval '2 s'
      order by due limit 1) lane
    where (wanted = 10) = is_timers);
end $$;
