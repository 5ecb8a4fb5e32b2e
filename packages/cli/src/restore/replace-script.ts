// The script with which psql replaces the contents of the shop's schemas, in one transaction. It rolls back if that would change anything
// outside those schemas, or if a statement fails. Its steps are listed at the end of this file.
//
// `:'name'` is a variable that restore.ts sets. `\gexec` runs each value that a query returns as a statement.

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

/** The objects that the restore replaces. Extensions stay, and a part, such as a column's sequence, follows its table. */
const defineContents = String.raw`
create temp view schemas as select oid, quote_ident(nspname) as name from pg_namespace where nspname in (select json_array_elements_text(:'schemas'));
create temp view contents as
select classid, objid, kind, name, pg_temp.read_column(classid, objid, 'owner')::oid::regrole as owner,
  exists (select from pg_depend p where (p.classid, p.objid, p.objsubid) = (d.classid, d.objid, 0)
    and (p.deptype = 'i' or p.deptype = 'a' and kind = 'sequence')) as is_part
from pg_depend d, pg_temp.identify(classid, objid, 0)
where refclassid = 'pg_namespace'::regclass and refobjid in (select oid from schemas) and deptype = 'n' and schema is not null
  and (classid, objid) not in (select classid, objid from pg_depend where deptype = 'e');`;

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
create temp table old_dependencies as table dependencies;`;

const replaceContents = String.raw`
select format('drop %s if exists %s cascade', kind, name) from old_contents where not is_part \gexec
\include :dump`;

/** Each object gets its present owner, if this role can act as that owner. An object that only the backup has goes to the shop's role. */
const restoreOwners = String.raw`
create temp view shop as select owner from old_contents where name = 'eventing.shared_shop';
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
 * The access rules assume PostgreSQL's own defaults, so this revokes what ALTER DEFAULT PRIVILEGES has granted, and turns row-level security
 * off. By default everybody may use a routine or type, but one that only the backup has gets no rules, so it is not granted to PUBLIC.
 */
const resetAccessToDefaults = String.raw`
select format('revoke all on %s %s from %s', target, name, string_agg(coalesce(nullif(grantee, 0)::regrole::text, 'public'), ', ')),
  format('grant all on %s %s to %s', target, name, owner),
  case when target <> 'table' and (:'rules_are_from_dump'::boolean or name in (select name from old_contents))
    then format('grant all on %s %s to public', target, name) end
from contents join (values ('pg_class', 'table'), ('pg_proc', 'routine'), ('pg_type', 'type')) t (catalog, target) on classid = catalog::regclass,
  aclexplode(pg_temp.read_column(catalog::regclass, objid, 'acl')::aclitem[])
where not is_part or kind = 'sequence' group by target, name, owner \gexec
select format('alter table %s disable row level security, no force row level security', name)
from contents join pg_class on oid = objid and classid = tableoid where relrowsecurity or relforcerowsecurity \gexec`;

/** Splits a dump into its entries, each of which starts with a comment that gives its type. Forced row-level security is part of the table's entry. */
const readAccessRules = String.raw`
\set entries ${"`cat :'rules'`"}
create temp table rules as
select position, entry[1] as type, :'is_trial'::boolean as is_trial,
  case entry[1] when 'TABLE' then substring(entry[2] from '\n(ALTER TABLE ONLY (?:[^";]|"[^"]*")* FORCE ROW LEVEL SECURITY;)\n')
    when 'COMMENT' then substring(entry[2] from '^COMMENT ON POLICY .*') else entry[2] end as statement
from regexp_split_to_table(:'entries', '\n--\n(?=-- Name: |-- PostgreSQL database dump complete)') with ordinality e (text, position),
  regexp_match(text, '^[^\n]*; Type: (ACL|TABLE|ROW SECURITY|POLICY|COMMENT|PUBLICATION TABLE); Schema: [^\n]*\n--\n\n(.*)') entry
where entry is not null;`;

const applyAccessRules = String.raw`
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
end $$;`;

export const buildReplaceScript = (ending: 'commit' | 'rollback'): string =>
  [
    `set statement_timeout = 0; set jit = off; set client_min_messages = warning; set search_path = '';`,
    defineReadColumn,
    defineIdentify,
    defineContents,
    defineDependencies,
    lockAndRememberPresent,
    replaceContents,
    restoreOwners,
    refuseOtherChanges,
    resetAccessToDefaults,
    readAccessRules,
    applyAccessRules,
    `${ending};`,
  ].join('\n');
