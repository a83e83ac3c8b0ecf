store:
  listen: 127.0.0.1:7020
  redis: true
  # The default, fnv1a_64, sends nine in ten of user:1 to user:100 to one cluster.
  hash: md5
  # Only the part in braces is hashed, so {anna}:cart and {anna}:paid share a cluster.
  hash_tag: "{}"
  # Must be false, or a failed cluster's keys are remapped and a lock can have two holders.
  auto_eject_hosts: false
  # Milliseconds. Keep it above the members' --timeout, so that clients get the cluster's error.
  timeout: 10000
  # The weights (1) and the names decide where a key goes: keep them fixed, and identical in all
  # proxies. The addresses may change.
  servers:
    - 127.0.0.1:7000:1 first
    - 127.0.0.1:7010:1 second
