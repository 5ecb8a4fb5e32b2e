// The scripts with which psql restores a backup, in one transaction that rolls back if a statement fails. Their steps are listed at the end of
// this file.
//
// `:'name'` is a variable that load-dump.ts sets. `\gexec` runs each value that a query returns as a statement.

/** Reads the owner or the privileges of any object, which works because every catalog ends these columns' names in the same way. */
const defineReadColumn = String.raw`
create function pg_temp.read_column(catalog regclass, id oid, ending text, out value text) language plpgsql as $$ begin
  execute format('select %I from %s where oid = $1', (select attname from pg_attribute where attrelid = catalog and attname ~ (ending || '$')), catalog)
  into value using id;
end $$;`;

/** Names an object. A trigger or a policy counts as part of its table's schema. Another session may have dropped the object meanwhile. */
const defineIdentify = String.raw`
create function pg_temp.identify(catalog oid, id oid, sub_id int, out kind text, out name text, out schema text) language plpgsql as $$ begin
  select replace(o.type, 'statistics object', 'statistics'), o.identity,
    coalesce(o.schema, case when cardinality(object_names) > 1 then quote_ident(object_names[1]) end)
  into kind, name, schema from pg_identify_object(catalog, id, sub_id) o, pg_identify_object_as_address(catalog, id, sub_id);
exception when internal_error then return;
end $$;`;

/** The objects in the restored schemas. Extensions stay, and a part, such as a column's sequence, follows its table. */
const defineContents = String.raw`
create temp view schemas as select oid, quote_ident(nspname) as name from pg_namespace
where case when :'is_in_place' then nspname = any(:'schemas') else nspname <> all(:'schemas') and nspname !~ '^pg_|^information_schema$' end;
create temp view contents as
select classid, objid, kind, name, pg_temp.read_column(classid, objid, 'owner')::oid::regrole as owner,
  exists (select from pg_depend p where (p.classid, p.objid, p.objsubid) = (d.classid, d.objid, 0)
    and (p.deptype = 'i' or p.deptype = 'a' and kind = 'sequence')) as is_part
from pg_depend d, pg_temp.identify(classid, objid, 0)
where refclassid = 'pg_namespace'::regclass and refobjid in (select oid from schemas) and deptype = 'n' and schema is not null
  and (classid, objid) not in (select classid, objid from pg_depend where deptype = 'e');
create temp view objects as
select * from contents
union all select tableoid, oid, 'schema', quote_ident(nspname), nspowner, false from pg_namespace
  where (tableoid, oid) not in (select classid, objid from pg_depend where deptype = 'e')
union all select tableoid, oid, 'large object', oid::text, lomowner, false from pg_largeobject_metadata;`;

/**
 * Whatever a drop can take with it has a row in this view. Object ids below 16384 belong to PostgreSQL itself. A table's subscription, and
 * its exclusion from a publication, count as outside the shop's schemas, because no access rule brings them back.
 */
const defineDependencies = String.raw`
create temp view dependencies as
select classid, objid, objsubid, refobjid, kind, name,
  (schema in (select name from schemas) or schema ~ '^pg_(toast|temp)') is not true or kind = 'publication excluded relation' as is_outside
from (select classid, objid, objsubid, refobjid from pg_depend where objid >= 16384 and deptype in ('n', 'a')
      union select 'pg_subscription'::regclass, srsubid, 0, srrelid from pg_subscription_rel) d,
  pg_temp.identify(classid, objid, objsubid);`;

/** Repeatable read keeps other sessions' changes out of the comparison. The locks come first, so that nobody adds a view on a table unnoticed. */
const lockAndRememberPresent = String.raw`
select string_agg(name, ', ') as tables from contents
where name = 'eventing.shared_shop' or case kind when 'table' then has_table_privilege(objid, 'update') end \gset
begin isolation level repeatable read;
lock table :tables;
create temp table old_contents as table contents;
create temp table old_dependencies as table dependencies;
create temp view shop as select owner from old_contents where name = 'eventing.shared_shop';`;

const defineCreated = String.raw`
create temp table old_objects as table objects;
create temp view created as select * from objects where (classid, objid) not in (select classid, objid from old_objects);`;

/** A schema that the backup lacks is dropped too, because the migration that created it will run again. */
const emptySchemas = String.raw`
select format('drop %s if exists %s cascade', kind, name) from old_contents where not is_part \gexec
select format('drop schema %I', nspname) from pg_namespace n, shop
where nspname = any(:'schemas') and nspname <> all(:'schemas_in_dump') and nspowner = shop.owner
  and not exists (select from pg_depend where (refclassid, refobjid) = (n.tableoid, n.oid)) \gexec
select format('create schema %I authorization %s', name, owner) from unnest(:'schemas_in_dump'::text[]) name, shop
where name not in (select nspname from pg_namespace) \gexec`;

/**
 * A function that an index, a check or a materialized view calls may rely on the shop's search_path. PostgreSQL 17 and later ignore the
 * session's search_path while they build an index or fill a view, so the functions get it as a setting of their own until the load ends.
 * Unless the path names pg_temp, it comes first, and this script's views would hide the shop's tables of the same names.
 */
const loadDump = String.raw`
select set_config('search_path', format('%I, %s, pg_temp', :'shop_schema', :'search_path_of_role'), false);
\include :pre_data
create temp table pinned as select name from pg_temp.created join pg_proc on (tableoid, oid) = (classid, objid)
where prokind = 'f' and not is_part and not exists (select from unnest(proconfig) setting where starts_with(setting, 'search_path='));
select format('alter function %s set search_path from current', name) from pg_temp.pinned \gexec
\include :data
\include :post_data
set search_path = '';
select format('alter function %s reset search_path', name) from pinned \gexec
comment on table eventing.shared_shop is :'shop_id';`;

/** Each object gets its present owner, if this role can act as that owner. An object that only the backup has goes to the shop's role. */
const restoreOwners = String.raw`
select format('alter %s %s owner to %s', c.kind, name, coalesce(o.owner, shop.owner))
from contents c left join old_contents o using (classid, name), shop
where not c.is_part and c.owner <> coalesce(o.owner, shop.owner) and pg_has_role(coalesce(o.owner, shop.owner), 'usage') \gexec`;

/** Compares the states before and after, and fails if an object outside the schemas has changed, or an object's owner. */
const refuseOtherChanges = String.raw`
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
end $$;`;

/**
 * The access rules assume PostgreSQL's own defaults, so this revokes what ALTER DEFAULT PRIVILEGES has granted. By default everybody may
 * use a routine or type, but one that has no rules, because only the backup has it, is not granted to PUBLIC.
 */
const resetPrivileges = String.raw`
select format('revoke all on %s %s from %s', target, name, string_agg(coalesce(nullif(grantee, 0)::regrole::text, 'public'), ', ')),
  format('grant all on %s %s to %s', target, name, owner),
  case when is_public and (:'rules_are_from_dump'::boolean or name in (select name from old_objects))
    then format('grant all on %s %s to public', target, name) end
from created join (values ('pg_class', 'table', false), ('pg_proc', 'routine', true), ('pg_type', 'type', true),
    ('pg_namespace', 'schema', false), ('pg_largeobject_metadata', 'large object', false)) t (catalog, target, is_public) on classid = catalog::regclass,
  aclexplode(coalesce(pg_temp.read_column(catalog::regclass, objid, 'acl')::aclitem[], case when is_public then acldefault('f', owner) end))
where not is_part or kind = 'sequence' group by target, is_public, name, owner \gexec`;

/** A role may have been shut out of a schema that the new database has. The rules assume PostgreSQL's own grants to PUBLIC on the schema public. */
const resetExistingSchemas = String.raw`
select format('revoke %s on schema %I from %s cascade', privilege_type, nspname, coalesce(nullif(grantee, 0)::regrole::text, 'public'))
from pg_namespace, aclexplode(nspacl)
where oid in (select refobjid from pg_depend join created using (classid, objid) where refclassid = 'pg_namespace'::regclass)
  and pg_has_role(nspowner, 'usage') and grantee <> nspowner and not ((nspname, grantee) = ('public', 0)
    and (privilege_type = 'USAGE' or current_setting('server_version_num')::int < 150000)) \gexec`;

const resetRowSecurity = String.raw`
select format('alter table %s disable row level security, no force row level security', name)
from contents join pg_class on oid = objid and classid = tableoid where relrowsecurity or relforcerowsecurity \gexec`;

/** Splits a dump into its entries, each of which starts with a marked comment that gives its type. Forced row-level security is part of the table's entry. */
const readRules = (types: string): string => String.raw`
set client_encoding = :'rules_encoding';
\set entries ${"`cat :'schema_rules' :'rules'`"}
create temp table rules as
select position, entry[1] as type, :'is_trial'::boolean as is_trial, :'is_in_place'::boolean as is_in_place,
  case entry[1] when 'TABLE' then substring(entry[2] from '\n(ALTER TABLE ONLY (?:[^";]|"[^"]*")* FORCE ROW LEVEL SECURITY;)\n')
    when 'COMMENT' then substring(entry[2] from '^COMMENT ON POLICY .*') else entry[2] end as statement
from regexp_split_to_table(:'entries', '\n--\n-- ' || :'marker') with ordinality e (text, position),
  regexp_match(text, '^[^\n]*; Type: (${types}); Schema: [^\n]*\n--\n\n(.*)') entry
where entry is not null;`;

/**
 * The trial lacks no object, so there every rule must apply. Otherwise, this skips the privileges on an object that the backup lacks. An empty
 * database may also lack a role, so its grants run one by one, and it may refuse the host's event triggers and publications.
 */
const applyRules = String.raw`
create temp table skipped (reason text, statement text);
do $$ declare rule record; begin
  for rule in select type, is_trial, is_in_place, coalesce(part[1], statement) as statement from rules
    left join regexp_matches(statement, '^(?:GRANT|REVOKE|ALTER DEFAULT) (?:[^";]|"[^"]*")*;', 'gw') with ordinality p (part, n)
      on type ~ 'ACL' and not is_in_place
    where statement is not null order by position, n loop
    -- The first qualified name is the rule's table. A policy whose table exists is never skipped, whatever else it lacks.
    continue when rule.is_in_place and rule.type <> 'ACL'
      and to_regclass(substring(rule.statement from '^(?:[^".]|"[^"]*")* ((?:\w|"[^"]*")+\.(?:\w|"[^"]*")+)')) is null;
    begin
      execute rule.statement;
    exception when undefined_table or undefined_column or undefined_function or undefined_object or invalid_schema_name
      or duplicate_object or insufficient_privilege then
      if rule.is_trial or rule.type <> 'ACL' and (rule.is_in_place or rule.type in ('ROW SECURITY', 'POLICY')) then
        raise exception '%, in: %', sqlerrm, rtrim(rule.statement, E'\n');
      end if;
      insert into skipped values (sqlerrm, split_part(rule.statement, E'\n', 1));
    end;
  end loop;
end $$;`;

const nameSkippedRules = String.raw`
select string_agg(line, E'\n') as skipped from (
  select format('ordermill: %s, so leaving out: %s%s', reason, min(statement), ' and ' || nullif(count(*) - 1, 0) || ' more')
  from skipped group by reason) s (line) \gset
\if :{?skipped} \warn :skipped \endif`;

const prepare = [
  String.raw`set client_encoding = 'UTF8'; select current_setting('search_path') as search_path_of_role \gset`,
  `set statement_timeout = 0; set jit = off; set client_min_messages = warning; set search_path = '';`,
  defineReadColumn,
  defineIdentify,
  defineContents,
];

/** Restores everything but the `schemas`. */
export const intoEmptyScript = [
  ...prepare,
  'begin isolation level repeatable read;',
  defineCreated,
  loadDump,
  resetPrivileges,
  resetExistingSchemas,
  readRules('ACL|DEFAULT ACL|ROW SECURITY|POLICY|EVENT TRIGGER|PUBLICATION[A-Z ]*'),
  applyRules,
  nameSkippedRules,
  'commit;',
].join('\n');

/** Replaces the contents of the `schemas`, and fails if that would change anything outside them. */
export const inPlaceScript = [
  ...prepare,
  defineDependencies,
  lockAndRememberPresent,
  defineCreated,
  emptySchemas,
  loadDump,
  restoreOwners,
  refuseOtherChanges,
  resetPrivileges,
  resetRowSecurity,
  readRules('ACL|TABLE|ROW SECURITY|POLICY|COMMENT|PUBLICATION TABLE'),
  applyRules,
  String.raw`\if :is_trial \\ rollback; \else \\ commit; \endif`,
].join('\n');
