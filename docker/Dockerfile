# The image of one program. From the root of the repository:
#   docker build -f docker/Dockerfile --build-arg SERVICE=order-service -t ordermill/order-service .
# SERVICE: order-service, payment-service, voucher-service, event-store-service, webhook, operations, gateway (with the portal) or cli.
# BASE: any image with Node 20.19 or later and npm.
ARG BASE=node:24-slim

FROM ${BASE} AS manifests
WORKDIR /app
COPY . .
# Keeps only manifests and the lockfile, so that a change of source reuses the installed packages.
RUN find . -type f ! -name package.json ! -name yarn.lock ! -name .yarnrc.yml -delete && find . -type d -empty -delete

FROM ${BASE} AS installed
WORKDIR /app
COPY --from=manifests /app .
RUN npm install --global "@yarnpkg/cli-dist@$(node -p "require('./package.json').packageManager.split('@')[1]")" \
  && YARN_HTTPS_PROXY="$HTTPS_PROXY" yarn install --immutable

FROM installed AS built
COPY . .
RUN node --eval "import('./scripts/build/embed-sql.mjs').then(({ embedSql }) => embedSql())"
RUN node node_modules/typescript-native/bin/tsc -b packages/*-service packages/webhook packages/operations packages/gateway packages/cli \
  && yarn workspace @ordermill/portal vite build --logLevel warn

FROM installed AS production
# Most dependencies of a program are those of service-kit. All images share this step, so the next one has little to do.
RUN yarn workspaces focus --production @ordermill/service-kit
ARG SERVICE
RUN yarn workspaces focus --production "@ordermill/${SERVICE}"
COPY --from=built /app/packages /built
# Adds the compiled code of the service and of the packages that it uses.
RUN mkdir /program && for name in $(ls node_modules/@ordermill); do \
    mkdir -p "/program/$name/dist" && cp "packages/$name/package.json" "/program/$name"; \
    for part in src web; do if [ -d "/built/$name/dist/$part" ]; then cp -r "/built/$name/dist/$part" "/program/$name/dist"; fi; done; \
  done

FROM ${BASE}
ARG SERVICE
ARG VERSION=dev
LABEL org.opencontainers.image.title="Ordermill ${SERVICE}" \
  org.opencontainers.image.version="${VERSION}" \
  org.opencontainers.image.licenses="MIT"
ENV HOST=0.0.0.0 PORT=8000
COPY --from=production /app/node_modules /app/node_modules
COPY --from=production /program /app/packages
WORKDIR /app/packages/${SERVICE}
USER 1000:1000
EXPOSE 8000
HEALTHCHECK --interval=15s --timeout=5s --start-period=60s CMD ["node", "-e", \
  "require('http').get({ port: process.env.PORT, path: '/health/ready' }, ({ statusCode }) => process.exit(statusCode === 200 ? 0 : 1)).on('error', () => process.exit(1))"]
# Process 1 ignores a signal for which it has no handler, so the import handles SIGTERM until the program has loaded.
ENTRYPOINT ["node", "--enable-source-maps", "--import", \
  "data:text/javascript,process.on('SIGTERM', () => process.listenerCount('SIGTERM') > 1 || process.exit(143))", \
  "dist/src/main.js"]
