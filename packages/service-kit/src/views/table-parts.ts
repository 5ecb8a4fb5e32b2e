// Reads all that PostgreSQL's catalog knows about a table, in a form that is equal for the table and a faithful copy. It takes whole catalog rows
// and all of `pg_depend`, and lists only what to ignore, so a property that we have never heard of shows as a difference and is not lost silently.
import type { RebuildConnection } from './rebuild-connection.js';

export interface TablePart {
  /** A `dependent` is another object that needs the table, such as a trigger. A `link` is an object that the table needs, such as its parent. */
  readonly kind: 'table' | 'column' | 'index' | 'constraint' | 'statistics' | 'type' | 'publication' | 'link' | 'dependent';
  /** Equal for a part and its copy, although their names may differ. */
  readonly key: string;
  /** Quoted, and without a schema. */
  readonly name: string;
  /** How `alter` and `comment on` refer to the part. */
  readonly identity: string;
  /** For messages. */
  readonly label: string;
  /** The columns of the part's catalog row, with names in place of object ids. */
  readonly properties: Readonly<Record<string, unknown>>;
}

/** Resolves with no parts if the table does not exist. */
export const readTableParts = async (client: RebuildConnection, table: string): Promise<readonly TablePart[]> =>
  (await client.query<TablePart>(selectParts, [table])).rows;

// `to_jsonb` also reads the columns that only some versions of PostgreSQL have. A column's options that begin with `pg_` are the server's own:
// `pg_attver` differs from table to table, and cannot be set.
const selectParts = `
  with tablespaces as (
    select oid, quote_ident(spcname) as name from pg_tablespace
    union all
    select 0, quote_ident(spcname) from pg_tablespace join pg_database on dattablespace = pg_tablespace.oid where datname = current_database()
  ), privileges as (
    select attnum, place, quote_ident(attname) as "column", privilege_type as type, is_grantable as "isGrantable", grantor,
           case grantee when 0 then 'public' else grantee::regrole::text end as grantee
    from (select 0 as attnum, null as attname, coalesce(relacl, acldefault('r', relowner)) as acl from pg_class where oid = to_regclass($1)
          union all
          select attnum, attname, attacl from pg_attribute where attrelid = to_regclass($1) and not attisdropped) lists,
         aclexplode(nullif(acl::text, '{}')::aclitem[]) with ordinality as entry (grantor, grantee, privilege_type, is_grantable, place)
  ), found (classid, objid, objsubid, kind, name, definition, properties) as (
    select t.tableoid, t.oid, 0, 'table', t.relname, '',
           to_jsonb(t) - '{oid, relname, reltype, relfilenode, reltoastrelid, relpages, reltuples, relallvisible, relallfrozen, relfrozenxid,
                           relminmxid, relnatts, relchecks, relhasindex, relhasrules, relhastriggers, relhassubclass, relacl}'::text[]
           || jsonb_build_object(
             'relowner', t.relowner::regrole::text,
             'relam', (select quote_ident(amname) from pg_am where oid = t.relam),
             'reltablespace', (select name from tablespaces where oid = t.reltablespace),
             'reloptions', t.reloptions || array(select 'toast.' || unnest(reloptions) from pg_class where oid = t.reltoastrelid),
             'privileges', array(select to_jsonb(p) - '{attnum, place, grantor}'::text[] from privileges p order by attnum, place))
    from pg_class t where t.oid = to_regclass($1)
    union all
    select 'pg_class'::regclass, attrelid, attnum, 'column', attname, concat_ws(' ', attname, pg_get_expr(adbin, adrelid)),
           to_jsonb(a) - '{attrelid, attnum, attndims, attacl, atthasmissing, attmissingval}'::text[]
           || jsonb_build_object('attoptions', array(select option from unnest(attoptions) option where not starts_with(option, 'pg_')))
    from pg_attribute a left join pg_attrdef on adrelid = attrelid and adnum = attnum
    where attrelid = to_regclass($1) and attnum > 0 and not attisdropped
    union all
    select c.tableoid, c.oid, 0, 'index', relname, concat_ws(' ', indisprimary, indisunique, substring(pg_get_indexdef(c.oid) from ' USING .*'),
             (select contype from pg_constraint where conindid = c.oid and conrelid = indrelid and contype <> 'f')),
           to_jsonb(i) - '{indexrelid, indrelid, indkey, indexprs, indpred, indisvalid, indisready, indislive, indcheckxmin}'::text[]
           || jsonb_build_object(
             'reltablespace', (select name from tablespaces where oid = reltablespace),
             'statisticsTargets', array(select coalesce(attstattarget, -1) from pg_attribute where attrelid = c.oid order by attnum))
    from pg_index i join pg_class c on c.oid = indexrelid where indrelid = to_regclass($1)
    union all
    select tableoid, oid, 0, 'constraint', conname, concat_ws(' ', case conindid when 0 then conname end, pg_get_constraintdef(oid)), '{}'
    from pg_constraint where conrelid = to_regclass($1) and contype not in ('f', 't')
    union all
    select tableoid, oid, 0, 'statistics', stxname, concat(stxkind, substring(pg_get_statisticsobjdef(oid) from ' ON .* FROM ')),
           to_jsonb(s) - '{oid, stxrelid, stxname, stxkeys, stxexprs}'::text[]
           || jsonb_build_object('stxowner', stxowner::regrole::text, 'stxnamespace', stxnamespace::regnamespace::text)
    from pg_statistic_ext s where stxrelid = to_regclass($1)
    union all
    select tableoid, oid, 0, 'type', typname, typcategory::text, jsonb_build_object('typacl', typacl)
    from pg_type where typrelid = to_regclass($1) or oid = (select typarray from pg_type where typrelid = to_regclass($1))
    union all
    select r.tableoid, r.oid, 0, 'publication', p.pubname, p.pubname,
           to_jsonb(r) - '{oid, prrelid, prattrs, prqual}'::text[] || jsonb_build_object(
             'columns', case when to_jsonb(r) ->> 'prattrs' is not null then listed -> 'attnames' end,
             'filter', listed -> 'rowfilter',
             'hasFilter', to_jsonb(r) ->> 'prqual' is not null)
    from pg_publication_rel r join pg_publication p on p.oid = prpubid
    left join lateral (select to_jsonb(t) as listed from pg_publication_tables t
                       where t.pubname = p.pubname and format('%I.%I', schemaname, tablename) = (pg_identify_object('pg_class'::regclass, prrelid, 0)).identity) t on true
    where prrelid = to_regclass($1)
  ), parts as (
    select *, concat_ws(' ', kind, definition, row_number() over (partition by kind, definition order by name)) as key from found
  ), own (classid, objid) as (
    select classid, objid from parts
    union select tableoid, oid from pg_attrdef where adrelid = to_regclass($1)
    union select tableoid, oid from pg_trigger where tgrelid = to_regclass($1) and tgisinternal
  ), others (kind, key, label) as (
    select 'link', concat_ws(' ', key, deptype, refclassid, refobjid, refobjsubid), 'link to ' || pg_describe_object(refclassid, refobjid, refobjsubid)
    from parts join pg_depend using (classid, objid, objsubid)
    where kind <> 'publication' and refclassid <> 'pg_namespace'::regclass and (refclassid, refobjid) not in (select * from own)
    union
    select 'dependent', '', case when rulename = '_RETURN' then pg_describe_object('pg_class'::regclass, ev_class, 0)
             else replace(pg_describe_object(d.classid, d.objid, d.objsubid), ' on table ' || to_regclass($1), '') end
    from own join pg_depend d on (refclassid, refobjid) = (own.classid, own.objid)
    left join pg_rewrite r on (r.tableoid, r.oid) = (d.classid, d.objid)
    where (d.classid, d.objid) not in (select * from own union select tableoid, reltoastrelid from pg_class where oid = to_regclass($1))
    union
    select 'dependent', '', pg_describe_object('pg_subscription'::regclass, srsubid, 0) from pg_subscription_rel where srrelid = to_regclass($1)
    union
    select 'dependent', '', 'privileges granted by ' || grantor::regrole from privileges
    where grantor <> (select relowner from pg_class where oid = to_regclass($1))
  )
  select kind, key, quote_ident(name) as name, (pg_identify_object(classid, objid, objsubid)).identity, kind || ' ' || name as label,
         properties || jsonb_build_object(
           'comment', (select description from pg_description d where (classoid, objoid, d.objsubid) = (classid, objid, parts.objsubid)),
           'security label', array(select provider || ' ' || label from pg_seclabel l
                                   where (classoid, objoid, l.objsubid) = (classid, objid, parts.objsubid) order by provider)) as properties
  from parts
  union all
  select kind, key, '', '', label, '{}' from others
  order by label`;
