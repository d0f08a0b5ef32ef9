# What d818bd3d added to the format: keys that begin with x-, anchors and merges.
x-ordered: &ordered { kind: fifo, queues: 8 }
x-closed: &closed { permission: r, queues: 2 }
version: 1
topics:
  - name: Orders
    <<: [*ordered, *closed]
  - { name: Parcels, <<: *ordered, queues: 4 }
