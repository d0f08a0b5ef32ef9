'use strict';
// Sends and consumes through proxies with Apache's own client while somebody kills what is behind them, until stdin ends.
// node failover.js '{"endpoints":"127.0.0.1:8081","topic":"T","group":"G","messageGroups":["a","b"]}'
// With "liteTopics":["a","b"] instead, messages go to these lite topics of the topic.
// A line on stdout each 100 ms: how many were sent. The last line: one JSON object with what was sent, what came, and the longest time in ms without any sent.

const { Producer, PushConsumer, LitePushConsumerBuilder, ConsumeResult } = require('rocketmq-client-nodejs');

const quiet = { debug() {}, info() {}, warn() {}, error() {}, close() {} };
const sleep = ms => new Promise(resolve => setTimeout(resolve, ms));

async function consume(options, listener) {
  if (!options.liteTopics) {
    const consumer = new PushConsumer({
      endpoints: options.endpoints, consumerGroup: options.group, subscriptions: new Map([[ options.topic, '*' ]]), logger: quiet,
      messageListener: listener,
    });
    await consumer.startup();
    return;
  }
  const consumer = await new LitePushConsumerBuilder()
    .setClientConfiguration({ endpoints: options.endpoints, namespace: '', logger: quiet })
    .setConsumerGroup(options.group).bindTopic(options.topic).setMessageListener(listener).build();
  for (const liteTopic of options.liteTopics) await consumer.subscribeLite(liteTopic);
}

async function main(options) {
  const sent = [];
  const received = [];
  const failures = {};
  let ending = false;
  let last = Date.now();
  let longestGap = 0;
  process.stdin.on('end', () => { ending = true; }).resume();
  await consume(options, { async consume(message) { received.push(message.body.toString()); return ConsumeResult.SUCCESS; } });
  const producer = new Producer({ endpoints: options.endpoints, topics: [ options.topic ], logger: quiet });
  await producer.startup();
  const send = async (name, kind) => {
    for (let i = 0; !ending; i++) {
      const text = `${name} ${i}`;
      for (let done = false; !done && !ending;) {
        try {
          await producer.send({ topic: options.topic, ...kind, body: Buffer.from(text) });
          done = true;
          sent.push(text);
          longestGap = Math.max(longestGap, Date.now() - last);
          last = Date.now();
        } catch (err) {
          const key = `${err.name} ${err.message}`.slice(0, 120);
          failures[key] = (failures[key] || 0) + 1;
          await sleep(50);
        }
      }
      await sleep(5);
    }
  };
  const teller = setInterval(() => console.log(sent.length), 100);
  const senders = options.liteTopics ? options.liteTopics.map(liteTopic => send(liteTopic, { liteTopic }))
    : options.messageGroups.map(messageGroup => send(messageGroup, { messageGroup }));
  await Promise.all(senders);
  clearInterval(teller);
  const missing = () => { const came = new Set(received); return sent.filter(text => !came.has(text)); };
  for (let waited = 0; missing().length > 0 && waited < 90000; waited += 200) await sleep(200);
  console.log(JSON.stringify({ sent: sent.length, received, missing: missing().slice(0, 5), longestGap, failures }));
  process.exit(0);
}

main(JSON.parse(process.argv[2])).catch(err => { console.error(err); process.exit(1); });
