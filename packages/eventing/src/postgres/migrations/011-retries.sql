-- Schema version 11: the record of retries on RabbitMQ. It only adds a table, so it can be applied beside handlers that run for a long time.

-- The last copy of each event that a consumer has sent to a retry or dead-letter queue. The columns that identify the event have the names that
-- they have in the inbox, so that the inbox's policies fit. There is no subject and no error, because release 0.8.0 would never erase them.
create table eventing.retries (
  source text not null,
  id text not null,
  service text not null,
  event_type text not null,
  event_time timestamptz not null,
  kind text not null,
  deliveries integer not null,
  first_failed_at timestamptz not null,
  sent_at timestamptz not null,
  due_at timestamptz(3) not null,
  latest_due_at timestamptz(3) not null,
  primary key (source, id, service)
);

create index retries_of_consumer on eventing.retries (service, latest_due_at, source, id);
create index retries_latest_due_at on eventing.retries (latest_due_at);

-- The table gets the privileges and the row-level security of the inbox, and loses what a host grants on every new table.
do $$
declare
  inbox pg_catalog.pg_class := (select pg_class from pg_catalog.pg_class where oid = 'eventing.inbox'::regclass);
  given record;
begin
  for given in
    select distinct case when grantee = 0 then 'public' else grantee::regrole::text end as role
    from pg_catalog.pg_class, aclexplode(relacl) where oid = 'eventing.retries'::regclass and grantee <> relowner
  loop
    execute format('revoke all on eventing.retries from %s', given.role);
  end loop;

  for given in
    select privilege_type, case when grantee = 0 then 'public' else grantee::regrole::text end as role
    from aclexplode(coalesce(inbox.relacl, acldefault('r', inbox.relowner)))
  loop
    execute format('grant %s on eventing.retries to %s', given.privilege_type, given.role);
  end loop;

  if inbox.relrowsecurity then
    alter table eventing.retries enable row level security;
  end if;
  if inbox.relforcerowsecurity then
    alter table eventing.retries force row level security;
  end if;

  begin
    for given in
      select policyname, permissive, cmd, qual, with_check, (select string_agg(quote_ident(name), ', ') from unnest(roles) name) as roles
      from pg_catalog.pg_policies where schemaname = 'eventing' and tablename = 'inbox'
    loop
      execute concat(format('create policy %I on eventing.retries as %s for %s to %s', given.policyname, given.permissive, given.cmd, given.roles),
        ' using (' || given.qual || ')', ' with check (' || given.with_check || ')');
    end loop;
  exception when undefined_column or undefined_table then
    -- The block is undone as a whole, because a permissive policy without a restrictive one would allow too much.
    raise warning 'The policies of eventing.inbox do not fit eventing.retries, so create your own there: %', sqlerrm;
  end;
end $$;
