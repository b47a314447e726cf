# No part of the layer `model`: only tester/ and the wire of SQS link it.
add_folder_library(http
    NO_ENGINE
        reply_parser.cpp
        request_reader.cpp
        response.cpp
    USES parts Boost::headers fmt::fmt)
