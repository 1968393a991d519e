# Three nodes of the store on one machine, with Prometheus and Grafana. README.md creates the file .env with its secrets.
#   docker compose --file examples/deploy/compose.yaml up --build --detach
# Once, when the nodes run:
#   docker compose --file examples/deploy/compose.yaml exec kv-a synod init
name: synod

x-node: &node
  image: synod-kv
  init: true
  restart: unless-stopped
  # A stopping node saves its state: allow 40 s plus the state's size divided by the disk's rate.
  stop_grace_period: 120s
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  # "up --wait" waits until the store is ready; the image's own health check tests only liveness.
  healthcheck:
    test: [CMD, node, --eval, "fetch('http://127.0.0.1:7300/readyz').then(({ ok }) => process.exit(ok ? 0 : 1))"]
    interval: 10s
    timeout: 10s
    start_period: 60s
    start_interval: 2s

x-environment: &environment
  SYNOD_CLUSTER: shop
  SYNOD_PEERS: a=kv-a:7101,b=kv-b:7101,c=kv-c:7101
  SYNOD_SECRET: ${SYNOD_SECRET:?set it in examples/deploy/.env, to the output of openssl rand -hex 32}
  SYNOD_REDIS_PASSWORD: ${SYNOD_REDIS_PASSWORD:?set it in examples/deploy/.env}

services:
  # Only this service builds the shared image, because concurrent builds of one image conflict. It is built before any node starts.
  kv-a:
    <<: *node
    build:
      context: ../..
      dockerfile: examples/deploy/Dockerfile
    environment:
      <<: *environment
      SYNOD_NODE: a
      # Sentinel replies send clients to the published port. Remove it on all nodes if your clients run in this network.
      SYNOD_ANNOUNCE: 127.0.0.1:7001
    ports: ["127.0.0.1:7001:7001", "127.0.0.1:7301:7300"]
    volumes: ["a:/data"]

  kv-b:
    <<: *node
    pull_policy: never
    environment:
      <<: *environment
      SYNOD_NODE: b
      SYNOD_ANNOUNCE: 127.0.0.1:7002
    ports: ["127.0.0.1:7002:7001", "127.0.0.1:7302:7300"]
    volumes: ["b:/data"]

  kv-c:
    <<: *node
    pull_policy: never
    environment:
      <<: *environment
      SYNOD_NODE: c
      SYNOD_ANNOUNCE: 127.0.0.1:7003
    ports: ["127.0.0.1:7003:7001", "127.0.0.1:7303:7300"]
    volumes: ["c:/data"]

  prometheus:
    image: prom/prometheus:v3.13.4
    restart: unless-stopped
    ports: ["127.0.0.1:9090:9090"]
    volumes:
      - ./monitoring/prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ../../packages/operator/monitoring/alerts.yaml:/etc/prometheus/alerts.yaml:ro
      - prometheus:/prometheus

  grafana:
    image: grafana/grafana:13.2.4
    restart: unless-stopped
    ports: ["127.0.0.1:3000:3000"]
    # Anyone who can reach the port has read-only access; login is disabled.
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_AUTH_DISABLE_LOGIN_FORM: "true"
      GF_AUTH_BASIC_ENABLED: "false"
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /etc/synod/dashboard.json
    volumes:
      - ./monitoring/datasources.yaml:/etc/grafana/provisioning/datasources/synod.yaml:ro
      - ./monitoring/dashboards.yaml:/etc/grafana/provisioning/dashboards/synod.yaml:ro
      - ../../packages/operator/monitoring/dashboard.json:/etc/synod/dashboard.json:ro

volumes:
  a:
  b:
  c:
  prometheus:
