import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;

/**
 * A producer and push consumers with the defaults of Apache's client: LifeClient NAME-SERVERS TOPIC.
 * It reads the commands "send", "start GROUP" and "stop GROUP", and prints one line for each event. JavaClients.cs reads these lines.
 */
public final class LifeClient {
    private static final long BETWEEN_SENDS_MILLIS = 100;

    public static void main(String[] args) {
        try {
            obey(args[0], args[1]);
        } catch (Exception e) {
            e.printStackTrace();
        }

        System.exit(0);
    }

    private static void obey(String nameServers, String topic) throws Exception {
        Map<String, DefaultMQPushConsumer> consumers = new HashMap<>();
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = commands.readLine(); line != null; line = commands.readLine()) {
            String[] words = line.split(" ");
            if (words[0].equals("start")) {
                consumers.put(words[1], consume(nameServers, topic, words[1]));
            } else if (words[0].equals("stop")) {
                consumers.remove(words[1]).shutdown();
            } else {
                DefaultMQProducer producer = new DefaultMQProducer("shop");
                producer.setNamesrvAddr(nameServers);
                producer.start();
                new Thread(() -> send(producer, topic)).start();
            }

            System.out.println("done " + line);
        }
    }

    private static DefaultMQPushConsumer consume(String nameServers, String topic, String group) throws Exception {
        DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(group);
        consumer.setNamesrvAddr(nameServers);
        consumer.subscribe(topic, "*");
        consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
            for (MessageExt message : messages) {
                System.out.println("received " + new String(message.getBody(), StandardCharsets.UTF_8) + " " + group);
            }

            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        consumer.start();
        return consumer;
    }

    private static void send(DefaultMQProducer producer, String topic) {
        for (int number = 0; ; number++) {
            try {
                Thread.sleep(BETWEEN_SENDS_MILLIS);
                SendResult sent = producer.send(new Message(topic, Integer.toString(number).getBytes(StandardCharsets.UTF_8)));
                System.out.println("sent " + number + " " + sent.getSendStatus() + " " + sent.getMessageQueue().getBrokerName()
                    + " " + sent.getMessageQueue().getQueueId() + " " + sent.getQueueOffset());
            } catch (Exception e) {
                System.out.println("thrown " + number + " " + (e + "; cause: " + e.getCause()).replace('\n', ' '));
            }
        }
    }
}
