namespace RocketAspire.Protocol.Config;

/// <summary>
/// The known defects of Apache RocketMQ's releases. Publishing, the AppHost and the doctor warn from this table, and a test keeps
/// <c>docs/apache-defects.md</c> equal to it.
/// </summary>
internal static class ReleaseDefects
{
    private const string NoRocksDbLibrary = "Brokers don't start, because the release's RocksDB jar lacks a library for that architecture.";

    public static ReleaseDefect OffsetsNotCopied { get; } = new(
        "5.5.0",
        ClusterTraits.Replicas,
        "After the first pull of a consumer or tool, slaves and followers copy no consumer offsets (apache/rocketmq issue 10284). "
            + "After a failover, each group repeats its history or skips its backlog.",
        "Publish with --offsets-repair true, or with --image-tag 5.3.3. "
            + "On hosts you can also use 5.5.1, or replace the fastjson2 jar in the release's lib folder with version 2.0.63.")
    {
        IsWarned = true,
        IsImitated = true,
    };

    public static ReleaseDefect TopicsNotCopied { get; } = new(
        "5.3.2 to 5.3.3",
        ClusterTraits.Replicas | ClusterTraits.TopicAttributes,
        "A slave or follower loses topics when its master has a topic with an attribute, such as a kind other than normal. If it "
            + "becomes the master, it rejects messages for those topics.",
        "Don't set kinds or attributes. RocketAspire omits declared kinds, rejects other attributes, and turns off the kind check "
            + "in its proxies.")
    {
        IsWarned = true,
    };

    public static ReleaseDefect PopsOfProxyRejected { get; } = new(
        "5.3",
        ClusterTraits.Accounts | ClusterTraits.Proxy,
        "gRPC consumers get no messages and no error, because the brokers reject every pop from the proxy (apache/rocketmq issue "
            + "9862).",
        "Use 5.4 or later, or a client of the remoting protocol, such as the .NET client.")
    {
        IsWarned = true,
        IsImitated = true,
    };

    public static ReleaseDefect UnsignedCopies { get; } = new(
        "before 5.3",
        ClusterTraits.Replicas | ClusterTraits.UnlistedPeers,
        "Slaves and followers can't sign their requests, so they copy messages but not consumer offsets. After a failover, a group "
            + "can repeat or skip messages.",
        "Use 5.3 or later, or give each node an address of its own, which its group admits without an account.")
    {
        IsWarned = true,
    };

    public static ReleaseDefect QueuesLackMessages { get; } = new(
        "5.2.0 to 5.5.0",
        ClusterTraits.DLedger,
        "After a kill, a node's queues can lack messages, and as the leader it assigns their offsets to new messages. "
            + "Generated settings prevent this with recheckReputOffsetFromCq=true, except in a leader that is killed just after it "
            + "has begun a log file, while the other nodes lack its last messages.",
        "Use a group with controllers to avoid that case.")
    {
        IsWarned = true,
    };

    public static ReleaseDefect ElectionLosesMessages { get; } = new(
        "5.5.0",
        ClusterTraits.Controllers,
        "When the controllers replace a master that still runs, it acknowledges messages alone for some seconds, and then drops them.",
        "Change the master only with rocketmq restart or rocketmq controller elect, which stop its sends first. They can't protect an "
            + "unplanned election; for that, use 5.3.3.")
    {
        IsWarned = true,
    };

    /// <summary>In the order of the manual.</summary>
    public static IReadOnlyList<ReleaseDefect> All { get; } =
    [
        // Linux on arm64
        new("5.3.2 to 5.3.3", ClusterTraits.Accounts | ClusterTraits.LinuxArm64, NoRocksDbLibrary, "Use 5.5.0, or x64 machines.")
        {
            IsWarned = true,
        },
        new("5.3.4 to 5.4.0", ClusterTraits.LinuxArm64, NoRocksDbLibrary, "Use 5.5.0, or x64 machines.")
        {
            IsWarned = true,
        },

        // Replication and failover
        OffsetsNotCopied,
        TopicsNotCopied,
        ElectionLosesMessages,
        QueuesLackMessages,
        // DLedgerCommitLog never reads flushDiskType, and the DLedger library flushes in the background, every 10 ms.
        new(
            "4.7 to 5.x",
            ClusterTraits.DLedger,
            "Nodes acknowledge a message before they flush it to disk, even with SYNC_FLUSH.",
            "If messages must survive a power failure of the whole group, choose another topology.")
        {
            IsWarned = true,
        },
        // A follower copies delayOffset.json, but ScheduleMessageService.start loads that file only from 4.9.0 on.
        new(
            "before 4.9",
            ClusterTraits.DLedger,
            "Each new leader repeats the delayed messages and retries that other leaders delivered while it was a follower.",
            "Use 4.9 or later. Until then, write your handlers to tolerate duplicates.")
        {
            IsWarned = true,
        },
        new(
            "5.x",
            ClusterTraits.DLedger | ClusterTraits.PoppingGroups,
            "A leader without a majority drops the retries of popped messages that become due.",
            "End such an outage with rocketmq restart or recover, which bring these retries back."),
        // The buffer is DLedgerMmapFileStore.localEntryBuffer. DLedgerCommitLog can then assign a queue offset twice.
        new(
            "5.x",
            ClusterTraits.DLedger,
            "Each thread that writes keeps 4 MB of the leader's heap. A leader that runs out of heap keeps running, and can skip "
                + "messages or stop its timer.",
            "Give each node a heap of at least 1 GB, as the defaults do. RocketAspire's start scripts end such a node; in your own, pass "
                + "-XX:+ExitOnOutOfMemoryError."),
        // MessageExtEncoder takes the buffer, and PopReviveService only logs each Throwable. Java code throws this error, not the JVM.
        new(
            "4.9.8 to 5.x",
            ClusterTraits.None,
            "Each thread that writes keeps maxMessageSize of direct memory. A broker that runs out of it keeps running, even with "
                + "-XX:+ExitOnOutOfMemoryError. Sends fail, and it can drop its own writes, such as the retry of a popped message.",
            "If a log shows OutOfMemoryError or OutOfDirectMemoryError, raise -XX:MaxDirectMemorySize and restart the broker."),
        // DLedgerEntryPusher.checkAppendFuture answers a push that has timed out already, so the leader never compares the logs again.
        new(
            "4.9.8 to 5.x",
            ClusterTraits.DLedger,
            "When a follower that catches up takes more than 3 s to answer, its leader repeats one entry a second, and it stays behind.",
            "Restart that follower."),
        new(
            "5.x",
            ClusterTraits.Controllers,
            "When a master's process freezes, a replica can connect to it again and wait for its handshake without a limit. The new master "
                + "then refuses messages with \"in-sync replicas not enough\".",
            "Kill the frozen process. A second broker group keeps sends working meanwhile."),
        // A replica takes its master's address from a name server, at which the new master may not have registered yet.
        new(
            "5.x",
            ClusterTraits.Controllers,
            "When the former master keeps running after an election, a third replica can go on copying from it, and stays out of sync.",
            "Restart that replica, as rocketmq restart does. rocketmq controller replicas shows which one it is."),
        // Due delays and timers wait for no replica, so no fence stops them. A consumer that reads one at the old master after the
        // election would pass an offset that the new master uses again. No setting pauses the delays.
        new(
            "5.5.0",
            ClusterTraits.Controllers,
            "In 1 of 17 handovers, a running Java consumer skipped an acknowledged message, which stayed in the "
                + "log. The cause is unknown; on 5.3.3, 12 handovers with due delays and timers skipped none.",
            "Stop the consumers during a handover. To get a skipped message, reset the group to a time before the handover."),
        // PopReviveService moves its offset on, although the store has refused both the retry and a new checkpoint.
        new(
            "5.x",
            ClusterTraits.Controllers | ClusterTraits.PoppingGroups,
            "A master drops the retry of a popped message that becomes due while it refuses writes for lack of replicas, as in the seconds "
                + "around each election. That group never gets the message again.",
            "rocketmq restart and controller elect pause these retries. After any other election, rocketmq restart or recover brings "
                + "them back. Without a published folder, reset such groups to a time before their oldest open message.")
        {
            IsWarned = true,
        },
        new(
            "5.x",
            ClusterTraits.Controllers,
            "A power failure can leave the file epochFileCheckpoint in a broker's store empty, and the broker then doesn't start.",
            "Delete the file. The broker copies what it lacks from the master."),
        new(
            "5.x",
            ClusterTraits.None,
            "A broker drops a due timer message after three refused writes, as during a handover or with a full disk.",
            "Set timerEnableRetryUntilSuccess=true (5.3.2 or later). Publishing sets it for new broker groups. A former leader that "
                + "still retries such a message needs 90 s longer to stop."),

        // Consumer groups
        new(
            "5.1.1 to 5.x",
            ClusterTraits.None,
            "While a group holds a queue lock, the broker turns every copy that a consumer stores as a retry into a dead letter, "
                + "and reports success.",
            "Stop the group's unordered instances before you set Orderly. The .NET client checks for a lock at most every 5 s, so "
                + "a copy can still become a dead letter in that time. The check sends an oversized message; ignore the broker's warning "
                + "about the length of its properties."),
        new(
            "before 5.1.3",
            ClusterTraits.None,
            "A filter with CONTAINS, STARTSWITH or ENDSWITH skips messages.",
            "Compare with = or IN. The .NET client rejects such a subscription on these brokers."),
        new(
            "4.7 to 4.9",
            ClusterTraits.None,
            "When you delete a topic, the broker keeps the groups' offsets. If you create the topic again, groups can skip "
                + "messages.",
            "Reset the offsets of the groups that were stopped at the time."),

        // Pop
        new(
            "5.5.0",
            ClusterTraits.PopInRocksDb,
            "The broker can lose its record of popped messages, so a failed message may not come back.",
            "Leave the setting off, or use another release.")
        {
            IsWarned = true,
        },
        new(
            "5.0 to 5.5",
            ClusterTraits.None,
            "Returning an unprocessed message uses up a retry, so a message can become a dead letter before your code has seen it.",
            "The .NET client avoids this by storing a copy in the group's retry topic. It can't do so in an ordered group, while "
                + "the group holds a queue lock, or when you pause a topic or queue. Allow several retries in these cases."),
        new(
            "5.x",
            ClusterTraits.None,
            "With an ordered pop, the broker confirms an acknowledgement or a renewal even after it has given the queue to another "
                + "instance, as after a change of master.",
            "Write your handler to tolerate two instances that briefly work on the same queue."),
        new(
            "5.x",
            ClusterTraits.None,
            "If the group parcels pops the topic Orders, it shares its retry topic with a group called parcels_Orders.",
            "Don't use such a group name, or set enableRetryTopicV2=true (5.2.0 or later). The AppHost and publishing set it when "
                + "they know the release."),
        new(
            "5.0.0 to 5.5.0",
            ClusterTraits.None,
            "If a client changes a message's invisible time in the millisecond in which it got the receipt, the broker loses the "
                + "message.",
            "The .NET client and RocketAspire's proxy wait 20 ms first. With other clients, don't change the time immediately "
                + "after receiving."),

        // Lite topics
        new(
            "5.5",
            ClusterTraits.DLedger | ClusterTraits.LiteTopics,
            "The broker acknowledges messages for Lite topics, but never delivers them.",
            "Use another topology. RocketAspire rejects such a declaration.")
        {
            IsWarned = true,
            IsImitated = true,
        },
        new(
            "5.5",
            ClusterTraits.LiteTopics,
            "A group that hasn't read a Lite topic before starts at the first message only while that message is in the cached "
                + "part of the log. Otherwise, it skips to the last message.",
            "Subscribe before you send.")
        {
            IsWarned = true,
        },
        new(
            "5.5.0",
            ClusterTraits.LiteTopics,
            "The broker delivers a Lite topic once more to a client that has left it, and counts the return as an attempt. A reset "
                + "of a Lite group succeeds and moves nothing.",
            "The .NET client returns such messages, and refuses the reset. Allow several retries."),

        // gRPC clients behind the proxy
        PopsOfProxyRejected,
        new(
            "5.x",
            ClusterTraits.Accounts | ClusterTraits.Proxy,
            "After a send to a forbidden topic, an official client keeps that topic in its settings. The proxy then rejects the "
                + "producer's telemetry streams, so the producer gets no transaction checks.",
            "Restart the producer."),
        new(
            "5.x",
            ClusterTraits.Proxy,
            "A simple consumer can wait at one broker group while its messages are on another.",
            "Shorten the wait time of each receive call."),
        new(
            "5.x",
            ClusterTraits.Proxy,
            "When a push consumer asks for the messages of a failed broker, the proxy returns messages from another broker. The "
                + "C++ client drops them, and other consumers receive them only after that client has exited.",
            "Restart C++ push consumers after a broker has failed."),

        // Remoting clients behind the proxy
        new(
            "5.1.0 to 5.5.0",
            ClusterTraits.Proxy,
            "The proxy drops the commit or rollback that follows a local transaction, and reports success. It forwards only "
                + "responses to checks.",
            "Rely on your checker, which decides every transaction. EndDelivered is always false, and the message arrives after "
                + "the broker's next check."),
        new(
            "5.1.4 to 5.5.0",
            ClusterTraits.Proxy,
            "When the proxy can't reach a broker, its error response has the wrong request number (opaque), so the client times "
                + "out.",
            "If calls through the proxy time out, check the brokers too."),

        // Accounts
        new(
            "5.3.0 to 5.5.0",
            ClusterTraits.Accounts,
            "A broker shows its settings, including the nodes' secret, to every account.",
            "Give accounts only to services that you trust. They protect against outsiders and mistakes, but not against a hostile "
                + "service."),
        new(
            "5.3.0 to 5.3.3",
            ClusterTraits.Accounts,
            "A policy with a short prefix overrides one with a longer prefix. Depending on their order, an Allow for a prefix or for "
                + "Topic:* also overrides a Deny for an exact name.",
            "Allow only what an account needs, and don't rely on a Deny that overlaps an Allow."),
        new(
            "5.3 to 5.5",
            ClusterTraits.Accounts,
            "A group that pops can't complete a message that arrived again after its invisible time, because the broker takes the "
                + "retry topic for another group's.",
            "For the group parcels on the topic Orders, also grant Sub on the group parcels_Orders, or on parcels+Orders with "
                + "enableRetryTopicV2. Accounts that the AppHost generates have both."),
        UnsignedCopies,
        new(
            "4.9.8",
            ClusterTraits.Accounts,
            "Brokers can't list accounts, so you can't export or compare them. A list of permissions in an update replaces the "
                + "existing list. ACL 1.0 on 5.2.0 to 5.3.2 has the same limits.",
            "Use --without-accounts with topics files. Give rocketmq account update all permissions and --force, unless you pass "
                + "--secret and --admin and no permissions. To find out whether an account exists, the tool sends a request with a wrong "
                + "secret, which the broker logs."),

        // Administration and metrics
        new(
            "before 5.2",
            ClusterTraits.None,
            "A broker can't set the offset of a single queue while the group's clients are connected, so the console can't undo an "
                + "offset reset.",
            "Stop the group's clients, and then undo the reset. On 5.1, you can set useServerSideResetOffset=true instead."),
        new(
            "5.1.0 to 5.5.0",
            ClusterTraits.None,
            "Two metrics declare the wrong unit, as they do on the embedded engine.",
            "Read rocketmq_finish_message_latency (5.2.0 or later) as seconds, and rocketmq_pop_revive_lag as messages."),
    ];

    public static IEnumerable<ReleaseDefect> Of(ApacheRelease release, ClusterTraits traits) =>
        AllOf(release, traits).Where(static defect => defect.IsWarned);

    /// <summary>Each defect that can appear in such a cluster.</summary>
    public static IEnumerable<ReleaseDefect> AllOf(ApacheRelease release, ClusterTraits traits) =>
        All.Where(defect => defect.Affects(release) && traits.HasFlag(defect.Needs));
}
