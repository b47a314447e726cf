#include "tester/setup/compose/images.h"

#include <algorithm>
#include <string>
#include <vector>

#include <fnmatch.h>

#include "tester/setup/compose/files.h"

namespace redeliver::tester::compose {
namespace {

const std::vector<Image>& image_table() {
    using enum Image::Role;
    static const std::vector<Image> table = {
        {server, "postgres", "postgres postgresql postgis pgvector timescaledb* pgbouncer", 5432},
        {server, "mysql", "mysql mysql-server mariadb percona percona-server eventuate-mysql*",
         3306},
        {server, "mongodb", "mongo mongodb mongodb-community-server", 27017},
        {server, "redis", "redis redis-stack* valkey keydb dragonfly", 6379},
        {server, "rabbitmq", "rabbitmq", 5672},
        {server, "kafka",
         "kafka kafka-native *kafka-kraft cp-kafka cp-server confluent-local eventuate-kafka "
         "redpanda",
         9092},
        {server, "schema-registry", "cp-schema-registry schema-registry", 8081},
        {server, "sqs", "localstack", 4566},
        {server, "sqs", "elasticmq*", 9324},
        {server, "smtp", "mailhog mailpit maildev mailcatcher", 1025},
        {server, "smtp", "smtp4dev postfix", 25},
        {lacking, "NATS", "nats nats-streaming"},
        {lacking, "Pulsar server", "pulsar pulsar-all"},
        {lacking, "ActiveMQ", "activemq*"},
        {lacking, "MQTT broker", "eclipse-mosquitto emqx"},
        {lacking, "Redis Cluster", "redis-cluster"},
        {lacking, "search engine", "elasticsearch opensearch solr meilisearch typesense"},
        {lacking, "Cassandra", "cassandra scylla"},
        {lacking, "ClickHouse", "clickhouse*"},
        {lacking, "DynamoDB", "dynamodb*"},
        {lacking, "SQL Server", "mssql/server azure-sql-edge"},
        {lacking, "Memcached", "memcached"},
        {lacking, "object store", "minio azurite"},
        {lacking, "Keycloak", "keycloak"},
        {lacking, "Temporal", "temporalio/*"},
        {lacking, "Apicurio registry", "apicurio-registry*"},
        {lacking, "change data capture", "debezium/* cp-kafka-connect* eventuate-cdc-service"},
        {proxy, "", "nginx nginx-unprivileged traefik caddy haproxy envoy"},
        {tool, "", "*zookeeper kafka-ui kafdrop kafka-manager kowl akhq redpandadata/console"},
        {tool, "", "adminer pgadmin4 phpmyadmin mongo-express redisinsight redis-commander flower"},
        {tool, "", "grafana/* prom/* jaegertracing/* zipkin* opentelemetry-collector* kibana"},
        {tool, "", "certbot pact-broker swagger-ui playwright cypress/*"},
        {runtime, "",
         "python node ruby golang php rust bun deno openjdk eclipse-temurin maven gradle "
         "alpine bash busybox debian ubuntu"},
    };
    return table;
}

}  // namespace

const Image* find_image(std::string_view reference) {
    std::string path = "/" + std::string(reference.substr(0, reference.find('@')));
    path = path.substr(0, path.find(':', path.rfind('/')));
    for (const Image& image : image_table())
        for (const std::string& pattern : fields_of(image.patterns, " "))
            if (::fnmatch(("*/" + pattern).c_str(), path.c_str(), 0) == 0) return &image;
    return nullptr;
}

bool is_server_name(std::string_view name) {
    return std::ranges::any_of(image_table(), [&](const Image& image) {
        return image.role == Image::Role::server && image.name == name;
    });
}

}  // namespace redeliver::tester::compose
