#!/bin/sh
# Makes images named node:24-slim, postgres:18 and rabbitmq:4.3 from Debian 13 and the Node of this machine, for tests where no image
# registry can be reached. They take the same settings as the official ones, as far as docker/compose.yaml and the chart use them.
# For root on Debian or Ubuntu, with DOCKER_HOST naming an engine. Usage: debian-images.sh [PREFIX OF THE NAMES]
set -eu
prefix=${1:-}
directory=$(mktemp -d)
trap 'rm -rf "$directory"' EXIT
cd "$directory"

if ! docker image inspect ordermill-debian >/dev/null 2>&1; then
  # To save time, dpkg does not wait for the disk, and leaves out manuals, translations and PostgreSQL's large JIT compiler.
  echo force-unsafe-io >dpkg.cfg
  printf 'path-exclude=%s\n' '/usr/share/doc/*' '/usr/share/locale/*' '*/libLLVM*' '*/libz3.*' '*/llvmjit*' '*/bitcode/*' >>dpkg.cfg
  # Through a file, so that an interrupted run leaves no incomplete image.
  mmdebstrap --variant=minbase --dpkgopt=dpkg.cfg --include=ca-certificates,postgresql,rabbitmq-server \
    trixie debian.tar </dev/null >mmdebstrap.log 2>&1 || { tail mmdebstrap.log >&2; exit 1; }
  docker import debian.tar ordermill-debian >/dev/null
  rm debian.tar
fi

cp "$(command -v node)" node
# A Node from conda-forge loads its libraries from ../lib. The official build has none there.
mkdir lib
ldd "$(command -v node)" | sed -n 's|.* => \(.*/bin/\.\./lib/.*\) (0x.*|\1|p' | xargs -r -d '\n' cp -t lib
cp -rL "$(npm root --global)/npm" npm
cp /etc/ssl/certs/ca-certificates.crt . # a registry of packages may have a certificate that only this machine knows
docker build --quiet --tag "${prefix}node:24-slim" --file - . <<'DOCKERFILE'
FROM ordermill-debian
COPY ca-certificates.crt /etc/ssl/certs/
COPY node /usr/local/bin/
COPY lib /usr/local/lib
COPY npm /usr/local/lib/node_modules/npm
RUN for name in npm npx; do ln -s ../lib/node_modules/npm/bin/$name-cli.js /usr/local/bin/$name; done
ENV NODE_EXTRA_CA_CERTS=/etc/ssl/certs/ca-certificates.crt
DOCKERFILE

# Compose starts the servers as root, so their entrypoints change to the server's user. The chart starts them as that user, which it knows as 999.
cat >postgres.sh <<'SCRIPT'
#!/bin/sh
set -eu
data=/var/lib/postgresql/data
if [ "$(id -u)" = 0 ]; then
  install --directory --owner=postgres --mode=0700 $data
  exec setpriv --reuid=postgres --regid=postgres --clear-groups "$0" "$@"
fi
PATH=$(echo /usr/lib/postgresql/*/bin):$PATH
if [ ! -e $data/PG_VERSION ]; then
  echo "$POSTGRES_PASSWORD" >/tmp/password
  initdb --username=postgres --auth=scram-sha-256 --pwfile=/tmp/password $data
  echo 'host all all all scram-sha-256' >>$data/pg_hba.conf
fi
chmod 700 $data # Kubernetes may have given the pod's group access, which PostgreSQL refuses
exec "$@" -D $data -c listen_addresses='*' -c unix_socket_directories=/tmp
SCRIPT
cat >rabbitmq.sh <<'SCRIPT'
#!/bin/sh
set -eu
if [ "$(id -u)" = 0 ]; then
  chown -R rabbitmq:rabbitmq /var/lib/rabbitmq
  exec setpriv --reuid=rabbitmq --regid=rabbitmq --clear-groups "$0" "$@"
fi
if [ -n "${RABBITMQ_DEFAULT_USER:-}" ]; then
  printf 'default_user = %s\ndefault_pass = %s\nlog.console = true\n' "$RABBITMQ_DEFAULT_USER" "$RABBITMQ_DEFAULT_PASS" >/etc/rabbitmq/rabbitmq.conf
fi
export HOME=/var/lib/rabbitmq PATH=/usr/lib/rabbitmq/bin:$PATH
exec "$@"
SCRIPT
chmod 755 postgres.sh rabbitmq.sh

# Usage: server_image IMAGE USER FOLDERS COMMAND STOP_SIGNAL
server_image() {
  docker build --quiet --tag "$prefix$1" --file - . <<DOCKERFILE
FROM ordermill-debian
RUN groupmod --non-unique --gid 999 $2 && usermod --non-unique --uid 999 $2 && chown -R 999:999 $3
COPY $2.sh /usr/local/bin/docker-entrypoint.sh
ENTRYPOINT ["docker-entrypoint.sh"]
CMD ["$4"]
STOPSIGNAL $5
DOCKERFILE
}
server_image postgres:18 postgres /var/lib/postgresql postgres SIGINT
server_image rabbitmq:4.3 rabbitmq '/etc/rabbitmq /var/lib/rabbitmq /var/log/rabbitmq' rabbitmq-server SIGTERM
