#!/bin/sh
# Makes images named node:24-slim, postgres:18 and rabbitmq:4 from Debian 13 and the Node of this machine, for tests where no image
# registry can be reached. They take the same settings as the official ones, as far as docker/compose.yaml uses them.
# For root on Debian or Ubuntu, with DOCKER_HOST naming an engine. Usage: debian-images.sh [PREFIX OF THE NAMES]
set -eu
prefix=${1:-}
directory=$(mktemp -d)
trap 'rm -rf "$directory"' EXIT
cd "$directory"

if ! docker image inspect ordermill-debian >/dev/null 2>&1; then
  # Saves time: dpkg does not wait for the disk, and leaves out manuals and translations.
  mkdir -p debian/etc/dpkg/dpkg.cfg.d
  printf '%s\n' force-unsafe-io 'path-exclude=/usr/share/doc/*' 'path-exclude=/usr/share/locale/*' >debian/etc/dpkg/dpkg.cfg.d/quick
  debootstrap --variant=minbase --include=ca-certificates,postgresql,rabbitmq-server trixie debian >debootstrap.log 2>&1 ||
    { tail debootstrap.log >&2; exit 1; }
  # Through a file, so that an interrupted run leaves no incomplete image.
  tar -C debian --exclude=./var/cache/apt --exclude=./var/lib/apt/lists -cf debian.tar .
  docker import debian.tar ordermill-debian >/dev/null
  rm -rf debian debian.tar
fi

cp "$(command -v node)" node
cp -rL "$(npm root --global)/npm" npm
cp /etc/ssl/certs/ca-certificates.crt . # a registry of packages may have a certificate that only this machine knows
docker build --quiet --tag "${prefix}node:24-slim" --file - . <<'DOCKERFILE'
FROM ordermill-debian
COPY ca-certificates.crt /etc/ssl/certs/
COPY node /usr/local/bin/
COPY npm /usr/local/lib/node_modules/npm
RUN for name in npm npx; do ln -s ../lib/node_modules/npm/bin/$name-cli.js /usr/local/bin/$name; done
ENV NODE_EXTRA_CA_CERTS=/etc/ssl/certs/ca-certificates.crt
DOCKERFILE

cat >postgres.sh <<'SCRIPT'
#!/bin/sh
set -eu
PATH=$(echo /usr/lib/postgresql/*/bin):$PATH
data=/var/lib/postgresql/data
if [ ! -e $data/PG_VERSION ]; then
  install --directory --owner=postgres --mode=0700 $data
  echo "$POSTGRES_PASSWORD" >/tmp/password
  setpriv --reuid=postgres --regid=postgres --clear-groups initdb --auth=scram-sha-256 --pwfile=/tmp/password $data
  echo 'host all all all scram-sha-256' >>$data/pg_hba.conf
fi
exec setpriv --reuid=postgres --regid=postgres --clear-groups postgres -D $data -c listen_addresses='*' -c unix_socket_directories=/tmp
SCRIPT
cat >rabbitmq.sh <<'SCRIPT'
#!/bin/sh
set -eu
printf 'default_user = %s\ndefault_pass = %s\nlog.console = true\n' "$RABBITMQ_DEFAULT_USER" "$RABBITMQ_DEFAULT_PASS" >/etc/rabbitmq/rabbitmq.conf
chown -R rabbitmq:rabbitmq /var/lib/rabbitmq
export HOME=/var/lib/rabbitmq
exec setpriv --reuid=rabbitmq --regid=rabbitmq --clear-groups /usr/lib/rabbitmq/bin/rabbitmq-server
SCRIPT
chmod 755 postgres.sh rabbitmq.sh
printf 'FROM ordermill-debian\nCOPY postgres.sh /\nSTOPSIGNAL SIGINT\nENTRYPOINT ["/postgres.sh"]\n' | docker build --quiet --tag "${prefix}postgres:18" --file - .
printf 'FROM ordermill-debian\nCOPY rabbitmq.sh /\nENTRYPOINT ["/rabbitmq.sh"]\n' | docker build --quiet --tag "${prefix}rabbitmq:4" --file - .
