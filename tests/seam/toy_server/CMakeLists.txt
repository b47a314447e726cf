add_test_program(toy_server_tests tester SOURCES toy_server_test.cpp USES tester)
