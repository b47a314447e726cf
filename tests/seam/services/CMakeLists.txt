# tests/workers/test_services.py runs it, because its workers need packages and a PostgreSQL.
add_executable(two_services EXCLUDE_FROM_ALL two_services.cpp)
target_link_libraries(two_services PRIVATE redeliver::tester_reports)
target_compile_options(two_services PRIVATE -O0)
