version: 1
topics:
  - name: Orders
    queues: 8
    kind: fifo
  - name: Mails
groups:
  - name: parcels
    ordered: true
    maxRetries: 5
    subscriptions:
      - topic: Orders
        tags: paid
  - name: senders
    pop: true
    subscriptions:
      - topic: Mails
        tags: '*'
accounts:
  - name: administrator
    administrator: true
  - name: application
    permissions:
      - resource: Topic:*
        actions:
          - Pub
          - Sub
          - Get
      - resource: Group:*
        actions:
          - Sub
          - Get
  - name: service-shop
    permissions:
      - resource: Topic:Mails
        actions:
          - Pub
          - Get
      - resource: Topic:Orders
        actions:
          - Pub
          - Get
      - resource: Topic:RMQ_SYS_TRACE_TOPIC
        actions:
          - Pub
          - Get
  - name: service-warehouse
    permissions:
      - resource: Topic:Mails
        actions:
          - Sub
          - Get
      - resource: Topic:Orders
        actions:
          - Sub
          - Get
      - resource: Topic:RMQ_SYS_TRACE_TOPIC
        actions:
          - Pub
          - Get
      - resource: Group:parcels
        actions:
          - Sub
          - Get
      - resource: Group:senders
        actions:
          - Sub
          - Get
      - resource: Group:CLIENT_INNER_PRODUCER
        actions:
          - Sub
          - Get
