-- The rate limit of a group spaces the starts of its handlers. A claim reserves the group's next start, and the worker then reports when the
-- handler started, or that it was never called. No other job of the group is claimed in between. These functions are steps of claim_lanes.

create or replace function eventing.store_rate(of_consumer text, of_group text, new_not_before timestamptz, new_turn uuid, moment timestamptz)
returns void language plpgsql as $$
begin
  update eventing.group_rates set written_at = moment, not_before = new_not_before, turn = new_turn
  where ctid = (select ctid from eventing.group_rates where consumer = of_consumer and group_key = of_group order by written_at desc limit 1);
  if not found then
    insert into eventing.group_rates (consumer, group_key, written_at, not_before, turn)
    values (of_consumer, of_group, moment, new_not_before, new_turn);
  end if;
end $$;

create or replace function eventing.reserve_start(request eventing.lane_request, of_group text, turn uuid, moment timestamptz) returns void
language plpgsql as $$
begin
  perform eventing.store_rate(request.consumer, of_group, 'infinity', turn, moment);
end $$;

-- Only durations pass between a worker and the database, so their clocks may differ. Latency only makes a start count for longer.
create or replace function eventing.record_starts(request eventing.lane_request, moment timestamptz) returns void
language plpgsql as $$
declare
  report eventing.start_report;
  reserved_turn uuid;
begin
  foreach report in array request.starts loop
    select turn into reserved_turn from eventing.group_rates
    where consumer = request.consumer and group_key = report.group_key order by written_at desc limit 1;
    if reserved_turn = report.turn then
      perform eventing.store_rate(request.consumer, report.group_key,
        moment + coalesce(request.spacing_ms - report.ago_ms, 0) * interval '1 ms', null, moment);
    end if;
  end loop;
end $$;

-- When the group's rate limit allows the next claim, or null if it does now.
create or replace function eventing.find_next_start(request eventing.lane_request, of_group text, running_turns uuid[],
  first_claim_ends timestamptz, moment timestamptz) returns timestamptz
language plpgsql as $$
declare
  spacing interval := request.spacing_ms * interval '1 ms';
  rate eventing.group_rates;
begin
  select * into rate from eventing.group_rates where consumer = request.consumer and group_key = of_group order by written_at desc limit 1;
  if rate.not_before = 'infinity' and rate.turn = any (running_turns) then
    return first_claim_ends;
  end if;

  -- The turn has ended without a report, so it may have started just now. A late report corrects this.
  if rate.not_before = 'infinity' then
    perform eventing.store_rate(request.consumer, of_group, moment + spacing, rate.turn, moment);
    return moment + spacing;
  end if;

  -- A deploy may have relaxed the limit since the row was written.
  rate.not_before := least(rate.not_before, rate.written_at + spacing);
  return case when rate.not_before > moment then rate.not_before end;
end $$;

-- For `advance`: when the rate limit of a job's group ends.
create or replace function eventing.end_of_rate_limit(job eventing.jobs) returns timestamptz
language sql stable as $$
  select nullif(not_before, 'infinity') from eventing.group_rates
  where consumer = job.consumer and group_key = job.group_key order by written_at desc limit 1
$$;
