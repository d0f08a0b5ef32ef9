# yaml-language-server: $schema=topics.schema.json
# Each key and each choice of the format, and entries that leave everything to the cluster.
$schema: topics.schema.json
version: 1
topics:
  - name: Orders
    queues: 8
    kind: fifo
    permission: rw
    brokers: [broker-a]
  - name: orders # Differs only in case, which the names of resources ignore.
  - { name: Old_Orders, kind: normal, permission: r }
  - { name: Reminders, kind: delay, permission: w }
  - { name: Payments, kind: transaction, permission: none }
  - { name: Tickets, kind: priority }
  - name: "Chats"
    kind: lite
    attributes:
      lite.topic.expiration: 60
groups:
  - name: parcels
    ordered: true
    pop: false
    maxRetries: 5
    consume: true
    subscriptions:
      - topic: Orders
        tags: paid||已发货
      - topic: Reminders
  - name: support
    ordered: false
    pop: true
    maxRetries: 0
    consume: false
    attributes: { priority.factor: 50 }
    subscriptions: [{ topic: Tickets, tags: "*" }]
  - name: gateways
    attributes:
      lite.bind.topic: Chats
  - name: plain
accounts:
  - name: operator
    administrator: true
  - name: visitor
    permissions: []
  - name: shop-service
    administrator: false
    permissions:
      - resource: Topic:Orders
        actions: [Pub, Get]
        from: [10.0.0.0/8, 127.0.0.1]
      - { resource: "Group:par*", actions: [Sub], deny: false }
      - { resource: "Cluster:shop", actions: [Create, Update, Delete], deny: true }
      - { resource: "Namespace:shop", actions: [All] }
      - { resource: "*", actions: [List] }
