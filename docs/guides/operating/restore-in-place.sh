#!/bin/sh
# Restores a backup into the database in DATABASE_URL, in place of the stopped shop that is there.
# Usage: sh restore-in-place.sh BACKUP PRESENT, where PRESENT is a dump of the present state.
# It needs psql and pg_restore of the server's version, and a role that may create temporary tables.
set -eu
[ $# = 2 ] || { echo 'Usage: sh restore-in-place.sh BACKUP PRESENT' >&2; exit 1; }
backup=$1
present=$2
work=$(mktemp -d)
trap 'rm -r "$work"' EXIT
trap 'exit 1' HUP INT TERM
refuse() { echo "Nothing was changed: $1" >&2; exit 1; }

schema=$(psql --no-psqlrc -Atc 'select schema from eventing.shared_shop' "$DATABASE_URL")
for dump in "$backup" "$present"; do
  pg_restore --data-only --schema=eventing --table=shared_shop --file=- "$dump" | cut -sf2 | grep -qxFe "$schema" ||
    refuse "$dump is not the backup of a shop in the schema $schema."
done

# If your services have further schemas, add them to this line, and to the view "schemas" below.
extract() { pg_restore --schema=eventing --schema="$schema" --no-owner "$@"; }

# The access rules come from the present state, so that a role that was shut out after the backup stays out.
extract --schema-only --file="$work/rules.sql" "$present"

# This transaction replaces the contents of the schemas with a dump. It rolls back if that changes anything else, or if a statement fails.
cat > "$work/replace.sql" <<'SQL'
set statement_timeout = 0;
set jit = off;
set client_min_messages = warning;
set search_path = '';
create temp view schemas as select oid, quote_ident(nspname) as name from pg_namespace where nspname in ('eventing', :'schema');

-- Reads the owner or the privileges of any object, because every catalog ends these columns' names in the same way.
create function pg_temp.read_column(catalog regclass, id oid, ending text, out value text) language plpgsql as $$ begin
  execute format('select %I from %s where oid = $1', (select attname from pg_attribute where attrelid = catalog and attname ~ (ending || '$')), catalog)
  into value using id;
end $$;

-- A trigger or a policy counts as part of its table's schema. Another session may have dropped the object meanwhile.
create function pg_temp.identify(catalog oid, id oid, part int, out kind text, out name text, out schema text) language plpgsql as $$ begin
  select replace(o.type, 'statistics object', 'statistics'), o.identity,
    coalesce(o.schema, case when cardinality(object_names) > 1 then quote_ident(object_names[1]) end)
  into kind, name, schema from pg_identify_object(catalog, id, part) o, pg_identify_object_as_address(catalog, id, part);
exception when internal_error then return;
end $$;

-- What the restore replaces. Extensions stay, and a part, such as a column's sequence, follows its table.
create temp view contents as
select classid, objid, kind, name, pg_temp.read_column(classid, objid, 'owner')::oid::regrole as owner,
  exists (select from pg_depend p where (p.classid, p.objid, p.objsubid) = (d.classid, d.objid, 0)
    and (p.deptype = 'i' or p.deptype = 'a' and kind = 'sequence')) as is_part
from pg_depend d, pg_temp.identify(classid, objid, 0)
where refclassid = 'pg_namespace'::regclass and refobjid in (select oid from schemas) and deptype = 'n' and schema is not null
  and (classid, objid) not in (select classid, objid from pg_depend where deptype = 'e');

-- Whatever a drop can take with it has a row here. Object ids below 16384 belong to PostgreSQL itself.
-- A table's subscription, and its exclusion from a publication, count as outside, because no access rule brings them back.
create temp view dependencies as
select classid, objid, objsubid, refobjid, kind, name,
  (schema in (select name from schemas) or schema ~ '^pg_(toast|temp)') is not true or kind = 'publication excluded relation' as is_outside
from (select classid, objid, objsubid, refobjid from pg_depend where objid >= 16384 and deptype in ('n', 'a')
      union select 'pg_subscription'::regclass, srsubid, 0, srrelid from pg_subscription_rel) d,
  pg_temp.identify(classid, objid, objsubid);

-- Repeatable read keeps other sessions' changes out of the comparison. The locks come first, so that nobody adds a view on a table unnoticed.
select string_agg(name, ', ') as tables from contents
where name = 'eventing.shared_shop' or case kind when 'table' then has_table_privilege(objid, 'update') end \gset
begin isolation level repeatable read;
lock table :tables;
create temp table old_contents as table contents;
create temp table old_dependencies as table dependencies;

select format('drop %s if exists %s cascade', kind, name) from old_contents where not is_part \gexec
\include :dump

-- Each object gets its present owner, if this role can act as that owner. An object that only the backup has goes to the shop's role.
create temp view shop as select owner from old_contents where name = 'eventing.shared_shop';
select format('alter %s %s owner to %s', c.kind, name, coalesce(o.owner, shop.owner))
from contents c left join old_contents o using (classid, name), shop
where not c.is_part and c.owner <> coalesce(o.owner, shop.owner) and pg_has_role(coalesce(o.owner, shop.owner), 'usage') \gexec

-- The comparison of the states before and after.
do $$ declare problems text; begin
  select string_agg(problem, E'\n' order by problem) into problems from (
    select format('%s %s, which is outside the shop''s schemas', coalesce(o.kind, n.kind), coalesce(o.name, n.name))
    from old_dependencies o full join dependencies n using (classid, objid, objsubid, refobjid)
    where (o.objid is null or n.objid is null) and coalesce(o.is_outside, n.is_outside)
    union
    -- This includes another role's object that the backup lacks, because an undo would create it with the shop's role as its owner.
    select format('%s %s, which belongs to %s', o.kind, name, o.owner)
    from old_contents o left join contents n using (classid, name), shop
    where o.owner <> coalesce(n.owner, shop.owner) and not (o.is_part and n.owner is null)
  ) p (problem);
  if problems is not null then raise exception E'The restore would drop or change:\n%', problems; end if;
end $$;

-- The access rules assume PostgreSQL's own defaults, so this revokes what ALTER DEFAULT PRIVILEGES has granted, and turns row-level security off.
-- A routine or type that only the backup has gets no rules, so this does not open it to everybody.
select format('revoke all on %s %s from %s', target, name, string_agg(coalesce(nullif(grantee, 0)::regrole::text, 'public'), ', ')),
  format('grant all on %s %s to %s', target, name, owner),
  case when target <> 'table' and (:'source' = :'present' or name in (select name from old_contents))
    then format('grant all on %s %s to public', target, name) end
from contents join (values ('pg_class', 'table'), ('pg_proc', 'routine'), ('pg_type', 'type')) t (catalog, target) on classid = catalog::regclass,
  aclexplode(pg_temp.read_column(catalog::regclass, objid, 'acl')::aclitem[])
where not is_part or kind = 'sequence' group by target, name, owner \gexec
select format('alter table %s disable row level security, no force row level security', name)
from contents join pg_class on oid = objid and classid = tableoid where relrowsecurity or relforcerowsecurity \gexec

-- Each entry of a dump starts with a comment that gives its type. Forced row-level security is part of the table's entry.
\set entries `cat :'rules'`
create temp table rules as
select position, entry[1] as type, :'is_trial'::boolean as is_trial,
  case entry[1] when 'TABLE' then substring(entry[2] from '\n(ALTER TABLE ONLY (?:[^";]|"[^"]*")* FORCE ROW LEVEL SECURITY;)\n')
    when 'COMMENT' then substring(entry[2] from '^COMMENT ON POLICY .*') else entry[2] end as statement
from regexp_split_to_table(:'entries', '\n--\n(?=-- Name: |-- PostgreSQL database dump complete)') with ordinality e (text, position),
  regexp_match(text, '^[^\n]*; Type: (ACL|TABLE|ROW SECURITY|POLICY|COMMENT|PUBLICATION TABLE); Schema: [^\n]*\n--\n\n(.*)') entry
where entry is not null;

do $$ declare rule record; begin
  for rule in select * from rules where statement is not null order by position loop
    -- The first qualified name is the rule's table. A policy whose table exists is never skipped, whatever else it lacks.
    continue when rule.type <> 'ACL'
      and to_regclass(substring(rule.statement from '^(?:[^".]|"[^"]*")* ((?:\w|"[^"]*")+\.(?:\w|"[^"]*")+)')) is null;
    begin
      execute rule.statement;
    exception when undefined_table or undefined_column or undefined_function or undefined_object then
      -- This skips the privileges on an object that the backup lacks. The trial lacks no object, so it still fails on a missing role.
      if rule.type <> 'ACL' or rule.is_trial then raise exception '%, in: %', sqlerrm, rtrim(rule.statement, E'\n'); end if;
    end;
  end loop;
end $$;

\if :is_trial
  rollback;
\else
  commit;
\endif
SQL

# Takes a dump, whether this is only a trial, and what to say after a failure.
replace() {
  pg_restore --list "$1" | grep -vE '^[0-9; ]+(ROW SECURITY|POLICY|PUBLICATION) ' > "$work/dump.list"
  extract --no-acl --use-list="$work/dump.list" --file="$work/dump.sql" "$1"
  psql --no-psqlrc --quiet --output=/dev/null --set=ON_ERROR_STOP=1 --set=schema="$schema" --set=source="$1" --set=present="$present" \
    --set=is_trial="$2" --set=dump="$work/dump.sql" --set=rules="$work/rules.sql" --file="$work/replace.sql" "$DATABASE_URL" && return
  # Status 2 means that the connection was lost, which may have happened after the commit.
  [ $? = 2 ] && exit 2
  refuse "$3"
}

# The trial proves that the undo works, and is rolled back.
replace "$present" true "the trial restore of $present failed, so there would be no undo."
replace "$backup" false "$backup could not be restored."
echo 'The backup is restored, with the present owners and access rules.'
