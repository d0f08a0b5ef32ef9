version: 1
topics:
  - name: Chats
    queues: 4
    kind: lite
    permission: rw
    attributes:
      lite.topic.expiration: "60"
  - name: Old_Orders
    queues: 4
    kind: normal
    permission: r
  - name: Orders
    queues: 8
    kind: fifo
    permission: rw
  - name: Payments
    queues: 4
    kind: transaction
    permission: none
  - name: Ready
    queues: 4
    kind: normal
    permission: rw
  - name: Reminders
    queues: 4
    kind: delay
    permission: w
  - name: Tickets
    queues: 4
    kind: priority
    permission: rw
  - name: orders
    queues: 4
    kind: normal
    permission: rw
groups:
  - name: gateways
    ordered: false
    maxRetries: 16
    consume: true
    attributes:
      lite.bind.topic: Chats
  - name: parcels
    ordered: true
    maxRetries: 5
    consume: true
  - name: plain
    ordered: false
    maxRetries: 16
    consume: true
  - name: support
    ordered: false
    maxRetries: 0
    consume: false
    attributes:
      priority.factor: "50"
accounts:
  - name: operator
    administrator: true
  - name: shop-service
    permissions:
      - resource: '*'
        actions:
          - List
      - resource: Cluster:shop
        actions:
          - Create
          - Update
          - Delete
        deny: true
      - resource: Group:par*
        actions:
          - Sub
      - resource: Namespace:shop
        actions:
          - All
      - resource: Topic:Orders
        actions:
          - Pub
          - Get
        from:
          - 10.0.0.0/8
          - 127.0.0.1
  - name: visitor
