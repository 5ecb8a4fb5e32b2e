-- Ends every migration. What an administrator creates belongs to the administrator, so the role that owns the schema could neither use it nor
-- migrate it later. This gives that role everything in the schema that the migrating role owns.
--
-- A change of owner locks a table against all other use, so it does not wait for a table that is in use. It also needs the right to act as the new
-- owner. In both cases the owner of the schema still gets all privileges.
do $$
declare
  schema_owner regrole := (select nspowner from pg_catalog.pg_namespace where nspname = 'eventing');
  migrator oid := (select oid from pg_catalog.pg_roles where rolname = current_user);
  owned record;
begin
  if schema_owner::oid = migrator then
    return;
  end if;

  for owned in
    select case relkind when 'r' then 'table' when 'S' then 'sequence' else 'type' end as kind, oid::regclass::text as name
    from pg_catalog.pg_class where relnamespace = 'eventing'::regnamespace and relowner = migrator and relkind in ('r', 'S', 'c')
    union all
    select 'function', oid::regprocedure::text
    from pg_catalog.pg_proc where pronamespace = 'eventing'::regnamespace and proowner = migrator and prokind = 'f' and not prosecdef
  loop
    execute pg_catalog.format('grant all on %s %s to %s', owned.kind, owned.name, schema_owner);
    -- A sequence follows its table. A role that does not inherit from the new owner would lose its own access.
    continue when owned.kind = 'sequence' or not pg_catalog.pg_has_role(schema_owner::oid, 'usage');
    begin
      if owned.kind = 'table' then
        execute pg_catalog.format('lock table %s nowait', owned.name);
      end if;
      execute pg_catalog.format('alter %s %s owner to %s', owned.kind, owned.name, schema_owner);
    exception when lock_not_available or insufficient_privilege then
      raise warning 'The % % keeps its owner: %', owned.kind, owned.name, sqlerrm;
    end;
  end loop;
end $$;

-- A function that runs with the rights of its owner belongs to the owner of the log, because the owner of the schema may have no rights on tables
-- that a third role has created. Every publish depends on the last call, so if that call fails, the migration must not commit.
do $$
declare
  log_owner regrole := (select relowner from pg_catalog.pg_class where oid = 'eventing.event_log'::regclass);
  migrator oid := (select oid from pg_catalog.pg_roles where rolname = current_user);
  name text;
begin
  for name in
    select oid::regprocedure::text from pg_catalog.pg_proc
    where pronamespace = 'eventing'::regnamespace and proowner = migrator and proowner <> log_owner::oid and prosecdef
  loop
    begin
      execute pg_catalog.format('alter function %s owner to %s', name, log_owner);
    exception when insufficient_privilege then
      raise warning 'The function % keeps its owner: %', name, sqlerrm;
    end;
  end loop;
  perform eventing.repair_positions();
end $$;
