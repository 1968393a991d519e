# syntax=docker/dockerfile:1
# The store of packages/redis-store. At the root of the repository:
#   docker build --file examples/deploy/Dockerfile --tag synod-kv .

FROM node:26-bookworm-slim AS build
RUN npm install --global pnpm@12.32.0
WORKDIR /synod
# Fetching depends only on these two files, so a source change does not fetch the dependencies again.
COPY pnpm-lock.yaml pnpm-workspace.yaml ./
RUN pnpm fetch --ignore-scripts
COPY . .
RUN pnpm install --offline --frozen-lockfile --ignore-scripts
RUN node scripts/build.js packages/redis-store
RUN pnpm --filter @synod/redis-store --prod --offline --ignore-scripts --config.inject-workspace-packages=true deploy /kv
RUN chmod +x /kv/dist/command.js && ln -s ../../dist/command.js /kv/node_modules/.bin/redis-store

FROM node:26-bookworm-slim
# Provides the commands "synod" and "redis-store": docker exec CONTAINER synod why
ENV NODE_ENV=production PATH=/kv/node_modules/.bin:$PATH
# The data directory, the Redis address and the admin address. Peers connect to port 7101.
ENV SYNOD_DATA=/data SYNOD_REDIS=0.0.0.0:7001 SYNOD_OPERATOR=0.0.0.0:7300
EXPOSE 7001 7101 7300
# A new volume inherits the owner of the directory.
RUN mkdir --mode=700 /data && chown node:node /data
VOLUME /data
WORKDIR /kv
COPY --from=build /kv ./
# The user "node", as a number: Kubernetes cannot verify from a name that it is not root.
USER 1000:1000
# Kubernetes ignores this health check, and uses its own probes.
HEALTHCHECK --interval=10s --timeout=10s --start-period=60s --retries=3 CMD ["node", "--eval", "fetch('http://127.0.0.1:7300/livez').then(({ ok }) => process.exit(ok ? 0 : 1))"]
CMD ["node", "--min-semi-space-size=16", "--heap-growing-percent=300", "dist/command.js", "node"]
