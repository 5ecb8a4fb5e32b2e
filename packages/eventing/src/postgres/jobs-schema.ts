// The part of schema version 6 for groups, priorities, tracked jobs and erasure. Like every released version, it never changes.

/** The first key of the advisory lock that statements on the groups of a consumer take. */
const groupsLock = 1_868_000_007;

const isInLane = 'consumer = of_consumer and priority = of_priority and group_key = of_group';

export const jobsSchema: readonly string[] = [
  // These columns are null for consumers without `group`, `priorityBy` and `trackJobs`, so their rows are in none of the new indexes. A row's
  // `turn` names the handler call that it was claimed for. An index on `claim` would instead slow down the claims of all consumers.
  'alter table eventing.jobs add column priority smallint, add column group_key text, add column source text, add column turn uuid',
  'create index jobs_lane on eventing.jobs (consumer, priority, group_key, due, id) where priority is not null',
  'create index jobs_turn on eventing.jobs (consumer, group_key) where turn is not null',
  'create index jobs_event on eventing.jobs (event_id) where source is not null',
  // A lane holds the jobs of one group and priority, and `due` is its next turn. Timers have the priority 10. The row with the priority -1 is
  // no lane, but says when the group's rate limit allows the next claim.
  `create table eventing.lanes (
      consumer text not null,
      group_key text not null,
      priority smallint not null,
      due timestamptz not null,
      primary key (consumer, group_key, priority)
    )`,
  // The index has all rows. The condition keeps the planner from using it to look up one group.
  'create index lanes_due on eventing.lanes (consumer, priority, due) where isfinite(due)',
  // Claims jobs lane by lane, and moves each lane to the back or to the time at which it can continue. Claims of one consumer take turns, so
  // that the limits hold across instances. The result is small, so that a client which stops reading cannot keep the lock.
  `create function eventing.claim_from_lanes(of_consumer text, of_priorities integer[], woken text[], new_claim uuid, claim_ms float8,
      most integer, most_bytes integer, per_turn integer, most_running integer, spacing_ms float8) returns text
    language plpgsql set enable_seqscan = off set enable_bitmapscan = off set enable_sort = off set jit = off
      set plan_cache_mode = force_generic_plan as $$
    declare
      of_priority smallint;
      of_group text;
      job record;
      moment timestamptz;
      next_turn timestamptz;
      new_turn uuid;
      claimed uuid[] := '{}';
      reclaimed uuid[] := '{}';
      bytes bigint := 0;
      passed integer := 0;
      has_yielded boolean := false;
      is_limited boolean := spacing_ms is not null or most_running is not null;
    begin
      perform pg_advisory_xact_lock(${groupsLock}, hashtext(of_consumer));
      foreach of_group in array woken loop
        update eventing.lanes set due = clock_timestamp()
        where consumer = of_consumer and group_key = of_group and priority >= 0 and due > clock_timestamp();
      end loop;
      <<priorities>>
      foreach of_priority in array of_priorities loop
        loop
          exit priorities when cardinality(claimed) >= most or bytes >= most_bytes or passed >= 1000;
          moment := clock_timestamp();
          select group_key into of_group from eventing.lanes
          where consumer = of_consumer and priority = of_priority and isfinite(due) and due <= moment order by due limit 1;
          exit when not found;
          next_turn := null;
          if spacing_ms is not null then
            select due into next_turn from eventing.lanes where consumer = of_consumer and group_key = of_group and priority = -1 and due > moment;
            -- A deploy has relaxed the limit since the group's last claim.
            if next_turn > moment + spacing_ms * interval '1 millisecond' then
              next_turn := moment + spacing_ms * interval '1 millisecond';
              update eventing.lanes set due = next_turn where consumer = of_consumer and group_key = of_group and priority = -1;
            end if;
          end if;
          if next_turn is null and most_running is not null then
            select min(claimed_until) into next_turn from eventing.jobs
            where consumer = of_consumer and group_key = of_group and turn is not null and claimed_until >= moment
            having count(*) >= most_running and count(distinct turn) >= most_running;
          end if;
          -- Another statement claims the timers. Without this, a group with a backlog would never leave them room under its limits.
          if next_turn is null and of_priority < 10 and is_limited and exists (
            select from eventing.lanes
            where consumer = of_consumer and group_key = of_group and priority = 10 and due between moment - interval '3 seconds' and moment) then
            next_turn := moment + interval '50 milliseconds';
            has_yielded := true;
          end if;
          -- A lane of the same group with a higher priority may still be waiting for the limit, although that has room again.
          if next_turn is null and of_priority < 9 and is_limited then
            update eventing.lanes set due = least(due, moment)
            where consumer = of_consumer and group_key = of_group and priority between of_priority + 1 and 9 and (
              select true from eventing.jobs where consumer = of_consumer and priority = lanes.priority and group_key = of_group
                and due <= moment and (claimed_until is null or claimed_until < moment) order by due, id limit 1);
            if found then next_turn := moment + interval '50 milliseconds'; end if;
          end if;
          new_turn := null;
          if next_turn is null then
            for job in
              select id, claimed_until, octet_length(body) as size from eventing.jobs
              where ${isInLane} and due <= moment and (claimed_until is null or claimed_until < moment)
              order by due, id limit least(per_turn, most - cardinality(claimed)) for update skip locked
            loop
              exit when bytes >= most_bytes;
              new_turn := coalesce(new_turn, job.id);
              update eventing.jobs set claim = new_claim, claimed_until = moment + claim_ms * interval '1 millisecond', turn = new_turn
              where id = job.id;
              claimed := claimed || job.id;
              bytes := bytes + job.size;
              if job.claimed_until is not null then reclaimed := reclaimed || job.id; end if;
            end loop;
          end if;
          if new_turn is not null then
            next_turn := moment + coalesce(spacing_ms, 0) * interval '1 millisecond';
            -- Under REPEATABLE READ, this write also fails a claim that cannot see the group's latest claim.
            if is_limited then
              insert into eventing.lanes values (of_consumer, of_group, -1, next_turn)
              on conflict (consumer, group_key, priority) do update set due = excluded.due;
            end if;
          else
            passed := passed + 1;
            -- The jobs that are due are claimed or locked.
            next_turn := coalesce(next_turn, least(
              (select due from eventing.jobs where ${isInLane} and due > moment order by due limit 1),
              (select min(greatest(claimed_until, moment + interval '100 milliseconds'))
               from (select claimed_until from eventing.jobs where ${isInLane} and due <= moment order by due limit 1000) busy)));
          end if;
          if next_turn is null then
            delete from eventing.lanes where ${isInLane};
          else
            -- The limit finds jobs that others have made due earlier, such as an operator.
            update eventing.lanes set due = least(next_turn, moment + interval '1 minute') where ${isInLane};
          end if;
        end loop;
      end loop;
      select min((select due from eventing.lanes where consumer = of_consumer and priority = wanted and isfinite(due) order by due limit 1))
      into next_turn from unnest(of_priorities) wanted;
      return json_build_object('claimed', claimed, 'reclaimed', reclaimed, 'hasYielded', has_yielded,
        'nextMs', ceil(extract(epoch from next_turn - clock_timestamp()) * 1000));
    end $$`,
  // How the jobs of consumers with `trackJobs` ended, see jobs/results.ts.
  `create table eventing.job_results (
      consumer text not null,
      source text not null,
      event_id text not null,
      state text not null,
      attempt integer not null default 0,
      error text,
      result text,
      subject text,
      extensions jsonb,
      is_new_cancellation boolean not null default false,
      ended_at timestamptz not null default now(),
      primary key (event_id, source, consumer)
    )`,
  'create index job_results_ended_at on eventing.job_results (ended_at)',
  'create index job_results_cancelled on eventing.job_results (consumer) where is_new_cancellation',
  // How long a consumer keeps its results. It is 0 without `trackJobs`, and null for a consumer of 0.2.0.
  'alter table eventing.consumers add column results_ms float8',
  // A message can have any format, and jsonb refuses the escapes of NUL and of half a surrogate pair.
  `create function eventing.has_attributes(body bytea, attributes jsonb) returns boolean language plpgsql as $$
    begin
      begin
        return convert_from(body, 'UTF8')::jsonb @> attributes;
      exception when data_exception then
        return regexp_replace(convert_from(body, 'UTF8'), '(' || repeat(chr(92), 2) || 'u)(0000|[dD][89a-fA-F]..)', chr(92) || '1fffd', 'g')::jsonb
          @> attributes;
      end;
    exception when data_exception or statement_too_complex then
      return false;
    end $$`,
  'grant execute on function eventing.claim_from_lanes, eventing.has_attributes to public',
];
