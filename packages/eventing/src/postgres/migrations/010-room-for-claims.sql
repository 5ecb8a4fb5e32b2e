-- Schema version 10: new pages of eventing.jobs keep room for a second version of each row. A claim that changes no indexed column then stays on
-- its page and writes no index entry (a HOT update). Existing pages are not rewritten, and an operator's own fillfactor is kept.
--
-- The lock neither waits for reads and writes nor blocks them, so this can be applied beside running handlers. It does wait for a manual VACUUM or
-- an index build, whereas an ordinary autovacuum yields after a second. The setting only affects speed, so it never fails the migration.
do $$
declare
  usual_timeout text := current_setting('lock_timeout');
begin
  if exists (
    select from pg_catalog.pg_class, pg_catalog.pg_options_to_table(reloptions)
    where oid = 'eventing.jobs'::regclass and option_name = 'fillfactor')
  then
    return;
  end if;
  perform set_config('lock_timeout', '2s', true);
  alter table eventing.jobs set (fillfactor = 45);
  perform set_config('lock_timeout', usual_timeout, true);
exception when lock_not_available or insufficient_privilege then
  raise warning 'The table eventing.jobs keeps its fillfactor: %. As its owner, run: alter table eventing.jobs set (fillfactor = 45)', sqlerrm;
end $$;
