# Three members on one machine, for clients at 127.0.0.1:7001 to 7003. First make the passwords, as
# docs/installing.md shows.

x-member: &member
  build:
    context: .
    target: server  # the default image also has the grader
  command: [serve]
  secrets: [password, admin-password]
  restart: unless-stopped
  stop_grace_period: 1m  # a member saves a snapshot before it stops

x-settings: &settings
  RAFTLAB_BOOTSTRAP: member-1:8001,member-2:8002,member-3:8003
  RAFTLAB_PASSWORD_FILE: /run/secrets/password
  RAFTLAB_ADMIN_PASSWORD_FILE: /run/secrets/admin-password
  # Members talk without TLS, in a network that only the containers of this file share.
  RAFTLAB_INSECURE: "true"

# Each member asks its own /readyz. The image has no curl, so bash does it.
x-healthcheck: &healthcheck
  interval: 10s
  timeout: 10s
  start_period: 1m

services:
  member-1:
    <<: *member
    environment:
      <<: *settings
      RAFTLAB_LISTEN: 0.0.0.0:7001
      RAFTLAB_ADVERTISE: 127.0.0.1:7001
      RAFTLAB_HTTP: 0.0.0.0:7101
      RAFTLAB_PEER: member-1:8001
    ports: ["127.0.0.1:7001:7001", "127.0.0.1:7101:7101"]
    volumes: ["member-1:/data"]
    healthcheck:
      <<: *healthcheck
      test: [CMD, bash, -c, 'exec 3<>/dev/tcp/127.0.0.1/7101 &&
             printf "GET /readyz HTTP/1.0\r\n\r\n" >&3 && head -n 1 <&3 | grep -q " 200 "']

  member-2:
    <<: *member
    environment:
      <<: *settings
      RAFTLAB_LISTEN: 0.0.0.0:7002
      RAFTLAB_ADVERTISE: 127.0.0.1:7002
      RAFTLAB_HTTP: 0.0.0.0:7102
      RAFTLAB_PEER: member-2:8002
    ports: ["127.0.0.1:7002:7002", "127.0.0.1:7102:7102"]
    volumes: ["member-2:/data"]
    healthcheck:
      <<: *healthcheck
      test: [CMD, bash, -c, 'exec 3<>/dev/tcp/127.0.0.1/7102 &&
             printf "GET /readyz HTTP/1.0\r\n\r\n" >&3 && head -n 1 <&3 | grep -q " 200 "']

  member-3:
    <<: *member
    environment:
      <<: *settings
      RAFTLAB_LISTEN: 0.0.0.0:7003
      RAFTLAB_ADVERTISE: 127.0.0.1:7003
      RAFTLAB_HTTP: 0.0.0.0:7103
      RAFTLAB_PEER: member-3:8003
    ports: ["127.0.0.1:7003:7003", "127.0.0.1:7103:7103"]
    volumes: ["member-3:/data"]
    healthcheck:
      <<: *healthcheck
      test: [CMD, bash, -c, 'exec 3<>/dev/tcp/127.0.0.1/7103 &&
             printf "GET /readyz HTTP/1.0\r\n\r\n" >&3 && head -n 1 <&3 | grep -q " 200 "']

volumes:
  member-1:
  member-2:
  member-3:

secrets:
  password:
    file: secrets/password
  admin-password:
    file: secrets/admin-password
