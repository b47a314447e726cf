// Plays scenarios against a real RocketMQ, and prints one line of outcomes for each. scenarios.cpp
// plays the same ones against the model. The broker runs in this JVM, so that a scenario can read
// delay levels from its store instead of guessing them from times.

import java.lang.reflect.Field;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.*;
import java.util.stream.Collectors;
import org.apache.rocketmq.broker.BrokerController;
import org.apache.rocketmq.broker.client.rebalance.RebalanceLockManager;
import org.apache.rocketmq.client.ClientConfig;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.*;
import org.apache.rocketmq.client.exception.*;
import org.apache.rocketmq.client.impl.consumer.ProcessQueue;
import org.apache.rocketmq.client.producer.*;
import org.apache.rocketmq.common.*;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.*;
import org.apache.rocketmq.common.namesrv.NamesrvConfig;
import org.apache.rocketmq.namesrv.NamesrvController;
import org.apache.rocketmq.remoting.netty.*;
import org.apache.rocketmq.store.*;
import org.apache.rocketmq.store.config.*;

public class Scenarios {
    static final String NAME_SERVER = "127.0.0.1:19876";
    static final LocalTransactionState COMMIT = LocalTransactionState.COMMIT_MESSAGE;
    static final LocalTransactionState ROLLBACK = LocalTransactionState.ROLLBACK_MESSAGE;
    static final LocalTransactionState UNKNOWN = LocalTransactionState.UNKNOW;
    /** Long enough for two scans of the half messages, and for any delivery that is under way. */
    static final long QUIET_MS = 6000;

    static BrokerController broker;
    static DefaultMQProducer producer;

    interface Script {
        String play(Scenario scenario) throws Exception;
    }

    /** Each scenario has its own topic, consumer group and producer group, all with its name. */
    static class Scenario {
        final String name;
        final List<MessageExt> seen = new CopyOnWriteArrayList<>();
        final AtomicInteger checks = new AtomicInteger();
        TransactionMQProducer transactions;

        Scenario(String name) {
            this.name = name;
        }

        Message message(String body) {
            return new Message(name, body.getBytes());
        }

        void sendAtLevel(String body, int level) throws Exception {
            Message message = message(body);
            message.setDelayTimeLevel(level);
            producer.send(message);
        }

        void sendAt(long time) throws Exception {
            Message message = message("a");
            message.setDeliverTimeMs(time);
            producer.send(message);
        }

        /** The listener fails the first attempts at the message "a". A limit of -1 is the default. */
        void consume(boolean isOrderly, int limit, int failures) throws Exception {
            DefaultMQPushConsumer consumer = connect(new DefaultMQPushConsumer(name));
            consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
            consumer.setMaxReconsumeTimes(limit);
            consumer.setSuspendCurrentQueueTimeMillis(100);
            consumer.setConsumeThreadMin(1);
            consumer.subscribe(name, "*");
            AtomicInteger attempts = new AtomicInteger();
            Predicate<List<MessageExt>> succeeds = batch -> {
                seen.add(batch.get(0));
                return !body(batch.get(0)).equals("a") || attempts.incrementAndGet() > failures;
            };
            if (isOrderly)
                consumer.registerMessageListener((MessageListenerOrderly) (batch, context) ->
                    succeeds.test(batch) ? ConsumeOrderlyStatus.SUCCESS
                                         : ConsumeOrderlyStatus.SUSPEND_CURRENT_QUEUE_A_MOMENT);
            else
                consumer.registerMessageListener((MessageListenerConcurrently) (batch, context) ->
                    succeeds.test(batch) ? ConsumeConcurrentlyStatus.CONSUME_SUCCESS
                                         : ConsumeConcurrentlyStatus.RECONSUME_LATER);
            consumer.start();
        }

        /** `check` gets the number of the check, from 1. */
        void transact(Message message, Supplier<LocalTransactionState> local,
                      IntFunction<LocalTransactionState> check) throws Exception {
            transactions = connect(new TransactionMQProducer(name));
            transactions.setInstanceName(name);
            transactions.setSendMsgTimeout(30_000);
            transactions.setTransactionListener(new TransactionListener() {
                public LocalTransactionState executeLocalTransaction(Message half, Object unused) {
                    transactions.getDefaultMQProducerImpl().getMqClientFactory().sendHeartbeatToAllBrokerWithLock();
                    return local.get();
                }

                public LocalTransactionState checkLocalTransaction(MessageExt half) {
                    return check.apply(checks.incrementAndGet());
                }
            });
            transactions.start();
            transactions.sendMessageInTransaction(message, null);
        }

        /** The messages of this scenario that wait, or have waited, in a queue of a system topic. */
        List<MessageExt> storedIn(String topic, int queue) {
            return stored(topic, queue).stream()
                .filter(each -> name.equals(each.getProperty("REAL_TOPIC")) || name.equals(each.getProperty("RETRY_TOPIC")))
                .toList();
        }

        String levels() {
            List<String> levels = new ArrayList<>();
            for (int queue = 0; queue < 32; ++queue)
                levels.addAll(Collections.nCopies(storedIn("SCHEDULE_TOPIC_XXXX", queue).size(), "" + (queue + 1)));
            return " levels=" + String.join(",", levels);
        }

        int parked() {
            return storedIn("TRANS_CHECK_MAX_TIME_TOPIC", 0).size();
        }

        String deliveries(int awaited) {
            await(() -> seen.size() >= awaited);
            sleep(QUIET_MS);
            return "deliveries=" + seen.stream().map(Scenarios::body).collect(Collectors.joining());
        }

        String retries(boolean isOrderly, int limit, int failures, int awaited) throws Exception {
            producer.send(message("a"));
            producer.send(message("b"));
            consume(isOrderly, limit, failures);
            return deliveries(awaited) + levels()
                + " message_ids=" + seen.stream().map(MessageExt::getMsgId).distinct().count()
                + " dead_letters=" + stored("%DLQ%" + name, 0).size();
        }

        String transactionResult() {
            sleep(QUIET_MS);
            return "queued=" + stored(name, 0).size() + " parked=" + parked();
        }
    }

    static Map<String, Script> scripts() {
        Map<String, Script> all = new LinkedHashMap<>();
        all.put("defaults", s -> defaults());
        all.put("short_level_overtakes", s -> {
            s.consume(false, -1, 0);
            s.sendAtLevel("a", 2);
            s.sendAtLevel("b", 1);
            String order = s.deliveries(2);
            MessageExt last = s.seen.get(1);
            return order + " early=" + (last.getStoreTimestamp() - last.getBornTimestamp() < 5000);
        });
        all.put("level_above_the_last", s -> {
            s.consume(false, -1, 0);
            s.sendAtLevel("a", 19);
            return s.deliveries(1) + s.levels();
        });
        all.put("timer_rounds_up", s -> {
            s.consume(false, -1, 0);
            long second = (System.currentTimeMillis() / 1000 + 10) * 1000;
            s.sendAt(second - 700);
            return s.deliveries(1) + " before_the_full_second=" + (s.seen.get(0).getStoreTimestamp() < second);
        });
        all.put("timer_too_far_ahead", s -> {
            s.sendAt(System.currentTimeMillis() + TimeUnit.HOURS.toMillis(71));
            try {
                s.sendAt(System.currentTimeMillis() + TimeUnit.HOURS.toMillis(73));
                return "refused=false";
            } catch (MQBrokerException error) {
                return "refused=" + (error.getResponseCode() == 13);
            }
        });
        all.put("concurrent_default", s -> s.retries(false, -1, 100, 18));
        all.put("concurrent_limit_2", s -> s.retries(false, 2, 100, 4));
        all.put("orderly_default", s -> s.retries(true, -1, 20, 22));
        all.put("orderly_limit_2", s -> s.retries(true, 2, 100, 4));
        all.put("half_commit", s -> {
            AtomicInteger before = new AtomicInteger();
            s.transact(s.message("a"), () -> {
                sleep(500);
                before.set(stored(s.name, 0).size());
                return COMMIT;
            }, n -> UNKNOWN);
            return "queued_before=" + before + " " + s.transactionResult();
        });
        all.put("half_rollback", s -> {
            s.transact(s.message("a"), () -> ROLLBACK, n -> COMMIT);
            return s.transactionResult();
        });
        all.put("half_second_check_commits", s -> {
            s.transact(s.message("a"), () -> UNKNOWN, n -> n == 2 ? COMMIT : UNKNOWN);
            await(() -> s.checks.get() >= 2);
            return s.transactionResult() + " checks=" + s.checks;
        });
        all.put("half_checks_run_out", s -> {
            s.transact(s.message("a"), () -> UNKNOWN, n -> UNKNOWN);
            await(() -> s.parked() > 0);
            return s.transactionResult() + " checks=" + s.checks;
        });
        all.put("half_without_producer", s -> {
            s.transact(s.message("a"), () -> UNKNOWN, n -> COMMIT);
            sleep(500);
            s.transactions.shutdown();
            await(() -> s.parked() > 0);
            return s.transactionResult() + " checks=" + s.checks;
        });
        all.put("half_commit_after_parking", s -> {
            s.transact(s.message("a"), () -> commitWhen(() -> s.parked() > 0), n -> UNKNOWN);
            return s.transactionResult();
        });
        all.put("half_commit_after_check_rollback", s -> {
            s.transact(s.message("a"), () -> commitWhen(() -> s.checks.get() > 0), n -> ROLLBACK);
            return s.transactionResult();
        });
        all.put("half_commit_after_check_commit", s -> {
            s.transact(s.message("a"), () -> commitWhen(() -> s.checks.get() > 0), n -> COMMIT);
            return s.transactionResult();
        });
        all.put("half_commit_after_check_unknown", s -> {
            s.transact(s.message("a"), () -> commitWhen(() -> s.checks.get() > 0), n -> n == 1 ? UNKNOWN : COMMIT);
            return s.transactionResult() + " checks=" + s.checks;
        });
        all.put("half_with_delay", s -> {
            Message message = s.message("a");
            message.setDelayTimeLevel(1);
            try {
                s.transact(message, () -> COMMIT, n -> COMMIT);
                return "refused=false";
            } catch (MQClientException error) {
                return "refused=" + error.getMessage().contains("delayed");
            }
        });
        return all;
    }

    /** It stops the flush thread, so it runs after all other scenarios. */
    static String stalledDisk(Scenario s) throws Exception {
        broker.getMessageStore().getCommitLog().getFlushManager().shutdown();
        SendStatus status = producer.send(s.message("a")).getSendStatus();
        return "status=" + status + " queued=" + stored(s.name, 0).size();
    }

    static String defaults() throws Exception {
        MessageStoreConfig store = new MessageStoreConfig();
        BrokerConfig config = new BrokerConfig();
        Field lease = RebalanceLockManager.class.getDeclaredField("REBALANCE_LOCK_MAX_LIVE_TIME");
        lease.setAccessible(true);
        return String.join(" ",
            "levels=" + store.getMessageDelayLevel().replace(' ', ','),
            "flush=" + store.getFlushDiskType(),
            "flush_interval=" + store.getFlushIntervalCommitLog(),
            "sync_flush_timeout=" + store.getSyncFlushTimeout(),
            "timer_precision=" + store.getTimerPrecisionMs(),
            "timer_max_delay=" + store.getTimerMaxDelaySec() * 1000L,
            "transaction_timeout=" + config.getTransactionTimeOut(),
            "transaction_check_interval=" + config.getTransactionCheckInterval(),
            "transaction_check_max=" + config.getTransactionCheckMax(),
            "consumer_timeout=" + config.getChannelExpiredTimeout(),
            "lock_lease=" + lease.get(null),
            "lock_validity=" + ProcessQueue.REBALANCE_LOCK_MAX_LIVE_TIME,
            "lock_renewal=" + ProcessQueue.REBALANCE_LOCK_INTERVAL,
            "suspend_time=" + new DefaultMQPushConsumer("unused").getSuspendCurrentQueueTimeMillis());
    }

    static LocalTransactionState commitWhen(BooleanSupplier condition) {
        await(condition);
        sleep(500);
        return COMMIT;
    }

    static List<MessageExt> stored(String topic, int queue) {
        MessageStore store = broker.getMessageStore();
        List<MessageExt> all = new ArrayList<>();
        try {
            for (long offset = 0; offset < store.getMaxOffsetInQueue(topic, queue); ++offset)
                all.add(store.lookMessageByOffset(store.getCommitLogOffsetInQueue(topic, queue, offset)));
        } catch (Exception error) {
            throw new IllegalStateException(error);
        }
        return all;
    }

    static String body(MessageExt message) {
        return new String(message.getBody());
    }

    static <Client extends ClientConfig> Client connect(Client client) {
        client.setNamesrvAddr(NAME_SERVER);
        client.setPollNameServerInterval(2000);
        return client;
    }

    /** Gives up after a minute. The outcome then shows what is missing. */
    static void await(BooleanSupplier condition) {
        for (int i = 0; i < 600 && !condition.getAsBoolean(); ++i) sleep(100);
    }

    static void sleep(long milliseconds) {
        try {
            Thread.sleep(milliseconds);
        } catch (InterruptedException error) {
            throw new IllegalStateException(error);
        }
    }

    static NettyServerConfig listenOn(int port) {
        NettyServerConfig server = new NettyServerConfig();
        server.setBindAddress("127.0.0.1");
        server.setListenPort(port);
        return server;
    }

    static void start(Collection<String> topics) throws Exception {
        // Without a version, the name server reads the broker's registration in an old format.
        System.setProperty("rocketmq.remoting.version", "" + MQVersion.CURRENT_VERSION);
        NamesrvController names = new NamesrvController(new NamesrvConfig(), listenOn(19876));
        names.initialize();
        names.start();

        BrokerConfig config = new BrokerConfig();
        config.setBrokerIP1("127.0.0.1");
        config.setNamesrvAddr(NAME_SERVER);
        config.setBrokerFastFailureEnable(false);
        config.setTransactionTimeOut(3000);
        config.setTransactionCheckInterval(2500);
        config.setTransactionCheckMax(3);
        // Results are written in batches every 3 s, which must stay well below the check interval.
        config.setTransactionOpBatchInterval(100);
        MessageStoreConfig store = new MessageStoreConfig();
        store.setFlushDiskType(FlushDiskType.SYNC_FLUSH);
        store.setMessageDelayLevel("1s 5s" + " 1s".repeat(16));
        store.setMappedFileSizeCommitLog(16 << 20);
        store.setMappedFileSizeConsumeQueue(60_000);
        store.setDiskMaxUsedSpaceRatio(95);
        broker = new BrokerController(config, listenOn(20911), new NettyClientConfig(), store);
        if (!broker.initialize()) throw new IllegalStateException("the broker cannot be initialized");
        for (String topic : topics)
            for (String name : List.of(topic, "%RETRY%" + topic))
                broker.getTopicConfigManager().getTopicConfigTable().put(name, new TopicConfig(name, 1, 1));
        broker.start();
        broker.registerBrokerAll(true, false, true);

        producer = connect(new DefaultMQProducer("senders"));
        // With the default of 3 s, the client gives up before the broker's flush timeout of 5 s.
        producer.setSendMsgTimeout(30_000);
        producer.start();
    }

    public static void main(String[] arguments) {
        try {
            Map<String, Script> scripts = scripts();
            List<String> topics = new ArrayList<>(scripts.keySet());
            topics.add("stalled_disk");
            start(topics);
            ExecutorService threads = Executors.newCachedThreadPool();
            Map<String, Future<String>> outcomes = new LinkedHashMap<>();
            scripts.forEach((name, script) -> {
                outcomes.put(name, threads.submit(() -> script.play(new Scenario(name))));
                sleep(500);
            });
            for (var outcome : outcomes.entrySet())
                System.out.println(outcome.getKey() + ": " + outcome.getValue().get());
            System.out.println("stalled_disk: " + stalledDisk(new Scenario("stalled_disk")));
            Runtime.getRuntime().halt(0);
        } catch (Throwable error) {
            error.printStackTrace();
            Runtime.getRuntime().halt(1);
        }
    }
}
