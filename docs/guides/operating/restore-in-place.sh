#!/bin/sh
# Restores a backup into the database in DATABASE_URL, in place of the stopped shop that is there.
# Usage: sh restore-in-place.sh BACKUP PRESENT, where PRESENT is a dump of the present state.
set -eu
work=$(mktemp -d)
trap 'rm -r "$work"' EXIT
schema=$(psql --no-psqlrc -Atc 'select schema from eventing.shared_shop' "$DATABASE_URL")
if ! pg_restore --data-only --schema=eventing --table=shared_shop --file=- "$1" | tr '\t' '\n' | grep -qxF "$schema"; then
  echo "Nothing was changed: $1 is not the backup of a shop in the schema $schema." >&2
  exit 1
fi

# If your services have further schemas, add them to both lines.
extract() { pg_restore --schema=eventing --schema="$schema" --no-owner --no-acl --no-comments "$@"; }
schemas="eventing|$schema"

# What to drop comes from the present state, so that no table stays that is newer than the backup. A dump drops everything before its first entry.
extract --schema-only --clean --if-exists --file="$work/present.sql" "$2"
sed '/^-- Name: /q' "$work/present.sql" | grep -E '^(DROP|ALTER .* DROP) ' > "$work/drop.sql"

# The access rules come from the present state too, so that a role that was shut out after the backup stays out.
rules='^[0-9; ]+(ACL|ROW SECURITY|POLICY|PUBLICATION TABLE|PUBLICATION TABLES IN SCHEMA)'
pg_restore --list "$2" | sed -nE "/$rules ($schemas) /p" > "$work/rules.list"
pg_restore --use-list="$work/rules.list" --file="$work/rules.sql" "$2"
sed -n '/^ALTER TABLE ONLY .* FORCE ROW LEVEL SECURITY;$/p' "$work/present.sql" >> "$work/rules.sql"
pg_restore --list "$1" | grep -vE "$rules " > "$work/rest.list"
extract --use-list="$work/rest.list" --file="$work/rest.sql" "$1"

# Default privileges apply to everything that the restore creates, so this takes them back.
cat > "$work/revoke.sql" <<'SQL'
select distinct format('revoke all on %s from %s', c.oid::regclass, coalesce(quote_ident(rolname), 'public'))
from pg_class c, aclexplode(relacl) left join pg_roles on pg_roles.oid = grantee
where c.xmin = pg_current_xact_id()::xid and grantee <> relowner
union
select format('revoke all on routine %s from %s', p.oid::regprocedure, grantee::regrole)
from pg_proc p, aclexplode(proacl)
where p.xmin = pg_current_xact_id()::xid and grantee not in (0, proowner) \gexec
SQL

# If this fails, nothing has changed.
psql --no-psqlrc --quiet --output=/dev/null --single-transaction --set=ON_ERROR_STOP=1 \
  --file="$work/drop.sql" --file="$work/rest.sql" --file="$work/revoke.sql" "$DATABASE_URL"

echo 'The backup is restored. Applying the access rules: expect errors for objects that are newer than the backup, and for rules that still exist.'
psql --no-psqlrc --quiet --output=/dev/null --file="$work/rules.sql" "$DATABASE_URL"
echo 'If a policy failed above on a table that exists, repair it before you start the shop.'
