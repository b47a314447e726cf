add_layer_tests(playground SOURCES requests_test.cpp)
