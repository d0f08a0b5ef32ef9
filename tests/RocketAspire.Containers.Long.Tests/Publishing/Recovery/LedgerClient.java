import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.HashMap;
import java.util.Map;
import org.apache.rocketmq.acl.common.AclClientRPCHook;
import org.apache.rocketmq.acl.common.SessionCredentials;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.rebalance.AllocateMessageQueueAveragely;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.remoting.RPCHook;

/**
 * Sends each kind of message that waits in a broker, with Apache's client of RocketMQ 5: LedgerClient NAME-SERVERS ACCOUNT SECRET.
 * It reads the commands "send", "pause", "start GROUP NAME-SERVERS" and "stop GROUP", and prints one line for each event.
 */
public final class LedgerClient implements TransactionListener {
    private static final String[] KINDS = {"plain", "delayed", "timed", "retried", "transaction"};
    private static final int LEVEL_OF_ONE_MINUTE = 5;
    private static final long WAIT_MILLIS = 60_000;
    private static final long BETWEEN_SENDS_MILLIS = 100;

    /** A consumer fails to start when its first query for a route times out, as on a busy machine. */
    private static final int ROUTE_TIMEOUT_MILLIS = 20_000;

    /** Below the size from which the client compresses. */
    private static final int BODY_BYTES = 3500;

    private static volatile boolean isSending;

    public static void main(String[] args) throws Exception {
        RPCHook account = new AclClientRPCHook(new SessionCredentials(args[1], args[2]));
        TransactionMQProducer producer = new TransactionMQProducer("shop", account);
        producer.setNamesrvAddr(args[0]);
        producer.setMqClientApiTimeout(ROUTE_TIMEOUT_MILLIS);
        producer.setTransactionListener(new LedgerClient());
        producer.start();
        new Thread(() -> send(producer)).start();

        Map<String, DefaultMQPushConsumer> consumers = new HashMap<>();
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in));
        for (String line = commands.readLine(); line != null; line = commands.readLine()) {
            String[] words = line.split(" ");
            if (words[0].equals("start")) {
                consumers.put(words[1], consume(words[2], account, words[1]));
            } else if (words[0].equals("stop")) {
                consumers.remove(words[1]).shutdown();
            } else {
                isSending = words[0].equals("send");
            }

            System.out.println("done " + line);
        }

        System.exit(0);
    }

    @Override
    public LocalTransactionState executeLocalTransaction(Message message, Object unused) {
        return LocalTransactionState.UNKNOW;
    }

    @Override
    public LocalTransactionState checkLocalTransaction(MessageExt message) {
        boolean isDue = System.currentTimeMillis() - message.getBornTimestamp() > WAIT_MILLIS / 2;
        return isDue ? LocalTransactionState.COMMIT_MESSAGE : LocalTransactionState.UNKNOW;
    }

    private static DefaultMQPushConsumer consume(String nameServers, RPCHook account, String group) throws Exception {
        DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(group, account, new AllocateMessageQueueAveragely());
        consumer.setNamesrvAddr(nameServers);
        consumer.setMqClientApiTimeout(ROUTE_TIMEOUT_MILLIS);
        consumer.setClientRebalance(!group.equals("Popping"));
        consumer.subscribe("Orders", "*");
        consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
            MessageExt message = messages.get(0);
            if (message.getKeys().startsWith("retried") && message.getReconsumeTimes() == 0) {
                return ConsumeConcurrentlyStatus.RECONSUME_LATER;
            }

            System.out.println("received " + message.getKeys() + " " + group + " " + (message.getProperty("POP_CK") != null));
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        consumer.start();
        return consumer;
    }

    private static void send(TransactionMQProducer producer) {
        for (int number = 0; ; number++) {
            try {
                Thread.sleep(BETWEEN_SENDS_MILLIS);
                if (!isSending) continue;
                String kind = KINDS[number % KINDS.length];
                Message message = new Message("Orders", "", kind + "-" + number, new byte[BODY_BYTES]);
                if (kind.equals("delayed")) message.setDelayTimeLevel(LEVEL_OF_ONE_MINUTE);
                if (kind.equals("timed")) message.setDeliverTimeMs(System.currentTimeMillis() + WAIT_MILLIS);
                SendResult sent = kind.equals("transaction") ? producer.sendMessageInTransaction(message, null) : producer.send(message);
                System.out.println("sent " + message.getKeys() + " " + sent.getSendStatus() + " " + sent.getMessageQueue().getBrokerName());
            } catch (Exception e) {
                System.out.println("thrown " + (e + "; cause: " + e.getCause()).replace('\n', ' '));
            }
        }
    }
}
