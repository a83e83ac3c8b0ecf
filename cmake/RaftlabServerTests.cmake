# The tests of raftlab-server that are scripts. Another one is a line:
#
#   raftlab_server_test(<name> <script> [SLOW | THOROUGH] [THREADS] [ARGS <argument>...])
#
# It becomes the test server/<name>, which runs `python3 <script> <raftlab-server> <argument>...`.
# A script in tests/ can import server_test_support. For the rest, see raftlab_script_test().

function(raftlab_server_test name script)
  cmake_parse_arguments(PARSE_ARGV 2 test "" "" "ARGS")
  if(TARGET raftlab-server)
    raftlab_script_test(
      NAME server/${name} ${test_UNPARSED_ARGUMENTS}
      COMMAND ${RAFTLAB_PYTHON} ${script} $<TARGET_FILE:raftlab-server> ${test_ARGS})
  endif()
endfunction()

raftlab_server_test(sockets_and_limits tests/server/sockets_test.py THREADS)
raftlab_server_test(serve_and_cluster tests/server/program_test.py)
raftlab_server_test(story_of_a_cluster tests/server/cluster_test.py)
raftlab_server_test(http tests/server/http_test.py THREADS)
raftlab_server_test(guards tests/server/guards_test.py THREADS
                    ARGS Strangers Buffers Sockets Hosts Hangup)
raftlab_server_test(guards_in_real_time tests/server/guards_test.py THOROUGH ARGS Deadline Crowd)
raftlab_server_test(pubsub tests/server/pubsub_test.py)
raftlab_server_test(config_and_notifications tests/server/config_test.py)
raftlab_server_test(sentinel tests/server/sentinel_test.py)
raftlab_server_test(deepest_script tests/server/stack_test.py)
raftlab_server_test(log tests/server/log_test.py)
raftlab_server_test(waiting tests/server/waiting_test.py THREADS)
raftlab_server_test(redelivery tests/server/redelivery_test.py ARGS OneReply)
raftlab_server_test(python_client tests/server/clients_test.py THREADS ARGS Python)
# Under sanitizers, these would say no more than the one above.
if(NOT CMAKE_BUILD_TYPE STREQUAL Sanitizers)
  raftlab_server_test(redis_tools tests/server/clients_test.py ARGS Tools)
  raftlab_server_test(npm_clients tests/server/npm_test.py SLOW
                      ARGS ${PROJECT_BINARY_DIR}/client_tests)
  raftlab_server_test(small_queue tests/server/queues_test.py
                      ARGS ${PROJECT_BINARY_DIR}/client_tests SmallQueue Manual)
  foreach(library IN ITEMS Celery RQ Sidekiq BullMQ)
    string(TOLOWER ${library} name)
    raftlab_server_test(queue_${name} tests/server/queues_test.py SLOW
                        ARGS ${PROJECT_BINARY_DIR}/client_tests ${library})
  endforeach()
  raftlab_server_test(failover_by_sentinel tests/server/failover_test.py SLOW
                      ARGS ${PROJECT_BINARY_DIR}/client_tests Sentinel)
  raftlab_server_test(failover_of_queues tests/server/failover_test.py THOROUGH
                      ARGS ${PROJECT_BINARY_DIR}/client_tests Celery Sidekiq BullMQ)
  raftlab_server_test(failover_by_other_ways tests/server/failover_test.py THOROUGH
                      ARGS ${PROJECT_BINARY_DIR}/client_tests
                           SentinelWithoutPassword HAProxy OneName)
  raftlab_server_test(twenty_kills tests/server/redelivery_test.py SLOW ARGS Plain)
  raftlab_server_test(twenty_kills_sidekiq tests/server/redelivery_test.py THOROUGH ARGS Sidekiq)
  raftlab_server_test(twenty_kills_celery tests/server/redelivery_test.py THOROUGH ARGS Celery)
  raftlab_server_test(manual tests/server/manual_test.py)
  raftlab_server_test(sharding tests/server/sharding_test.py SLOW)
  raftlab_server_test(compose_file tests/server/compose_test.py SLOW)
  raftlab_server_test(systemd_unit tests/server/unit_test.py)
  if(TARGET raftlab-server)
    raftlab_script_test(
      NAME server/page SLOW
      COMMAND ${RAFTLAB_PYTHON} tests/page/run.py ${PROJECT_BINARY_DIR}/page_tests
              $<TARGET_FILE:raftlab-server> unused tests/page/member.mjs)
    raftlab_script_test(
      NAME server/page_states SLOW
      COMMAND ${RAFTLAB_PYTHON} tests/page/run.py ${PROJECT_BINARY_DIR}/page_tests
              $<TARGET_FILE:raftlab-server> unused tests/page/member-states.mjs)
  endif()
  raftlab_server_test(torment_half_a_minute tests/server/torment_test.py SLOW ARGS HalfAMinute)
  raftlab_server_test(operating_manual tests/server/operating_test.py)
  raftlab_server_test(clocks tests/server/clock_test.py)
  raftlab_server_test(no_election_by_long_commands tests/server/busy_test.py THOROUGH
                      ARGS Elections)
  raftlab_server_test(lag tests/server/restart_test.py ARGS Lag)
  raftlab_server_test(upgrade_from_0.5.0 tests/server/upgrade_test.py SLOW)
  if(TEST server/upgrade_from_0.5.0)
    # Its first run builds that release, on all processors.
    set_tests_properties(server/upgrade_from_0.5.0 PROPERTIES PROCESSORS 2 TIMEOUT 1800)
  endif()
endif()
raftlab_server_test(torment_ends tests/server/torment_test.py SLOW THREADS ARGS Ends)
raftlab_server_test(agrees_with_redis tests/server/agreement_test.py)
raftlab_server_test(refuses_another_lua tests/server/lua_check_test.py)
raftlab_server_test(admin tests/server/admin_test.py THREADS)
raftlab_server_test(operators_tools tests/server/operators_test.py)
raftlab_server_test(restarts_and_versions tests/server/restart_test.py ARGS Snapshots Versions)
raftlab_server_test(long_start tests/server/loading_test.py THREADS ARGS LongStart)
raftlab_server_test(memory_after_loading tests/server/loading_test.py ARGS Memory)
raftlab_server_test(long_reads tests/server/busy_test.py THREADS ARGS LongReads)
raftlab_server_test(alarms_and_full_disks tests/server/disk_test.py)
raftlab_server_test(wrong_member tests/server/wrong_member_test.py)
raftlab_server_test(members tests/server/members_test.py)
raftlab_server_test(inspect_and_recover tests/server/recover_test.py)
raftlab_server_test(backup_and_restore tests/server/backup_test.py THREADS)
raftlab_server_test(import_and_export tests/server/transfer_test.py)
if(NOT CMAKE_BUILD_TYPE STREQUAL Sanitizers)
  raftlab_server_test(import_a_million_keys tests/server/transfer_scale_test.py THOROUGH
                      ARGS 1000000)
endif()
