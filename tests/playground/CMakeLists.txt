add_layer_tests(playground QUICK requests_test.cpp)
