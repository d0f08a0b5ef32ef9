using Microsoft.Extensions.Logging;
using RocketAspire.Broker.Acknowledging;
using RocketAspire.Broker.AclV1;
using RocketAspire.Broker.AclV2;
using RocketAspire.Broker.Clients;
using RocketAspire.Broker.Filtering;
using RocketAspire.Broker.Groups;
using RocketAspire.Broker.Heartbeats;
using RocketAspire.Broker.Housekeeping;
using RocketAspire.Broker.Lite;
using RocketAspire.Broker.Offsets;
using RocketAspire.Broker.Popping;
using RocketAspire.Broker.Pulling;
using RocketAspire.Broker.Queries;
using RocketAspire.Broker.Raft;
using RocketAspire.Broker.Reconfiguration;
using RocketAspire.Broker.Registration;
using RocketAspire.Broker.Replication;
using RocketAspire.Broker.Reports;
using RocketAspire.Broker.Requests;
using RocketAspire.Broker.Sending;
using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Stats;
using RocketAspire.Broker.Tables;
using RocketAspire.Broker.Timers;
using RocketAspire.Broker.Topics;
using RocketAspire.Broker.Transactions;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.Store;
using static RocketAspire.Remoting.Processor;

namespace RocketAspire.Broker;

internal sealed class RequestTable(
    BrokerContext context, ReplicatedTables tables, TableCommits commits, ConnectedClients clients, Measurements measurements,
    StoreServices services, Func<TableDelta, bool> storeAtFollower)
{
    private readonly BrokerAddress _address = context.Address;
    private readonly LiveOptions _liveOptions = context.LiveOptions;
    private readonly MessageStore _store = context.Store;
    private readonly TimeProvider _time = context.Time;
    private readonly ILogger _logger = context.Logger;
    private readonly ReleaseRules _rules = context.LiveOptions.Current.Rules;

    public List<IRequestProcessor> Create(
        PullHoldTable holds, PopService pop, LiteService lite, IReplication replication, NameServerRegistration registration,
        AclV1Store? acl, AclV2Store? auth, IReadOnlyList<IRequestProcessor> betweenNodes)
    {
        var options = _liveOptions.Current;
        var admission = new SendAdmission(options.SendQueueCapacity, options.SendQueueBytes);
        var check = new SendCheck(tables.Topics, tables.Groups, clients.Locks, services.Writer, _liveOptions, _time, _logger);
        var filters = new FilterFactory(clients.Consumers, _liveOptions) { Logger = _logger };
        var liteGroups = new LiteGroups(lite, tables, clients.Consumers) { ShowsParents = _rules.ShowsLiteGroupsInParent };
        List<IRequestProcessor> table =
        [
            .. Messages(admission, check, lite),
            .. Pulls(holds, filters),
            .. Transactions(),
            .. Pops(pop, lite),
            .. Lite(pop, lite),
            .. Clients(check, filters),
            .. Offsets(liteGroups, pop.Offsets),
            .. Consumption(liteGroups),
            .. Topics(registration, replication.Writes),
            .. Groups(liteGroups, pop.Offsets),
            .. Admin(admission, holds, replication),
            .. Acl(acl),
            .. AclV2Requests.Processors(auth, _logger),
            .. betweenNodes,
        ];
        table.RemoveAll(processor => _rules.MissingRequests.Contains(processor.Code));
        if (replication is MasterReplication master) table = table.ConvertAll(processor => NeedsWholeLog.Around(processor, master));
        return _rules.SlaveAnswersBusy ? table.ConvertAll(processor => BusyOnSlave.Around(processor, _liveOptions)) : table;
    }

    /// <summary>The processors of the VIP port: all except pulls and pops, which would delay the sends that it is meant for.</summary>
    /// <remarks>
    /// Source: registerProcessor of
    /// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/broker/src/main/java/org/apache/rocketmq/broker/BrokerController.java
    /// (fastRemotingServer)
    /// </remarks>
    public static IEnumerable<IRequestProcessor> OnVipPort(IEnumerable<IRequestProcessor> table) =>
        table.Where(static processor =>
            processor.Code
                is not (
                    RequestCode.PullMessage
                    or RequestCode.LitePullMessage
                    or RequestCode.PopMessage
                    or RequestCode.PopLiteMessage
                    or RequestCode.PeekMessage
                    or RequestCode.Notification
                    or RequestCode.PollingInfo
                )
        );

    /// <summary>Runs a processor that reads queues or index after they contain all acknowledged messages.</summary>
    private Processor Current(IRequestProcessor reader) => new(reader.Code, (connection, request, cancellationToken) =>
    {
        _store.CatchUp();
        return reader.ProcessAsync(connection, request, cancellationToken);
    });

    private OutdatedOffsets Outdated() => new(services.Writer.Deleted, _store, _rules);

    /// <summary>Makes the deletion of a topic wait for a processor that notes progress, until that one first waits or answers.</summary>
    private Processor Using(IRequestProcessor processor) => new(processor.Code, (connection, request, cancellationToken) =>
    {
        using (tables.Topics.Uses.Begin()) return processor.ProcessAsync(connection, request, cancellationToken);
    });

    private IEnumerable<IRequestProcessor> Messages(SendAdmission admission, SendCheck check, LiteService lite)
    {
        var timers = new TimerAdmission(_liveOptions, _time);
        var marks = new BrokerMarks(_address, _liveOptions, _time);
        var sends = new SendRecords(check, services.Writer, timers, marks, lite, _address, _liveOptions);
        SendMessageProcessor Send(int code) =>
            new(code, sends, services.Writer, admission, commits.Topics, services.Transactions.Table, _liveOptions);
        yield return Send(RequestCode.SendMessage);
        yield return Send(RequestCode.SendMessageV2);
        yield return Send(RequestCode.SendBatchMessage);
        var recalls = new RecallMessageProcessor(tables.Topics, services.Writer, timers, _address, _liveOptions, _time);
        yield return Of<RecallMessageRequestHeader>(RequestCode.RecallMessage, recalls.ProcessAsync);
        foreach (var reply in new[] { RequestCode.SendReplyMessage, RequestCode.SendReplyMessageV2 })
            yield return new SendReplyMessageProcessor(reply, check, services.Writer, clients.Producers, _address, _liveOptions, _time);

        var sendBacks = new ConsumerSendMsgBackProcessor(
            _store, tables.Groups, check, services.Writer, commits.Topics, measurements.Stats, _liveOptions);
        yield return Of<ConsumerSendMsgBackRequestHeader>(RequestCode.ConsumerSendMsgBack, sendBacks.ProcessAsync);
    }

    private IEnumerable<IRequestProcessor> Pulls(PullHoldTable holds, FilterFactory filters)
    {
        var inquiry = new SubscriptionInquiry(clients.Consumers, _time);
        var check = new PullCheck(tables.Topics, tables.Groups, clients.Consumers, inquiry, filters, _liveOptions);
        var reader = new PullReader(_store, tables.ConsumerOffsets, Outdated(), measurements, _liveOptions, _time, _logger);
        PullMessageProcessor Pull(int code) => new(code, check, inquiry, reader, holds, _store, _liveOptions);
        yield return Using(Pull(RequestCode.PullMessage));
        yield return Using(Pull(RequestCode.LitePullMessage));
        var queries = new MessageQueries(_store, clients.Consumers, _liveOptions);
        yield return Of<ViewMessageRequestHeader>(RequestCode.ViewMessageById, queries.GetByOffset);
        yield return Current(Of<QueryMessageRequestHeader>(RequestCode.QueryMessage, queries.GetByKey));
        yield return Current(Of<QueryConsumeQueueRequestHeader>(RequestCode.QueryConsumeQueue, queries.GetQueueEntries));
    }

    private IEnumerable<IRequestProcessor> Transactions()
    {
        var transactions = services.Transactions.Table;
        var ends = new TransactionEnds(services.Writer, transactions, _address, _liveOptions, measurements.Events, _time, _logger);
        var requests = new TransactionRequests(_store, services.Writer, transactions, ends, _liveOptions, _time, _logger);
        yield return Of<EndTransactionRequestHeader>(RequestCode.EndTransaction, requests.EndAsync);
        yield return Of<ResumeCheckHalfMessageRequestHeader>(RequestCode.ResumeCheckHalfMessage, requests.ResumeAsync);
    }

    private IEnumerable<IRequestProcessor> Lite(PopService pop, LiteService lite)
    {
        yield return Current(new PopLiteMessageProcessor(
            pop.Check, lite, _liveOptions, measurements.Counters, measurements.Events, _time));
        var reports = new LiteReports(lite, tables);
        var requests = new LiteRequests(lite, reports);
        yield return Using(Of(RequestCode.LiteSubscriptionCtl, requests.Subscribe));
        yield return Of<TriggerLiteDispatchRequestHeader>(RequestCode.TriggerLiteDispatch, requests.TriggerDispatch);
        yield return Current(OfBody(RequestCode.GetBrokerLiteInfo, reports.OfBroker));
        yield return Current(Of<TopicRequestHeader>(RequestCode.GetParentTopicInfo, requests.GetParent));
        yield return Current(Of<GetLiteTopicInfoRequestHeader>(RequestCode.GetLiteTopicInfo, requests.GetLiteTopic));
        yield return Of<GetLiteClientInfoRequestHeader>(RequestCode.GetLiteClientInfo, requests.GetClient);
        yield return Current(Of<GetLiteGroupInfoRequestHeader>(RequestCode.GetLiteGroupInfo, requests.GetGroup));
    }

    private IEnumerable<IRequestProcessor> Pops(PopService pop, LiteService lite)
    {
        yield return Current(new PopMessageProcessor(pop.Check, pop.Reader, pop.Commit, pop.HeldPops, _liveOptions, measurements, _time));
        var acks = new AckRequests(pop.Check, pop.Acks, pop.Commit, lite, _rules);
        yield return Using(Of<AckMessageRequestHeader>(RequestCode.AckMessage, acks.AcknowledgeAsync));
        yield return Using(Of(RequestCode.BatchAckMessage, acks.AcknowledgeBatchAsync));
        yield return Using(Of<ChangeInvisibleTimeRequestHeader>(RequestCode.ChangeMessageInvisibletime, acks.ChangeInvisibleTimeAsync));
        var peeks = new PeekRequests(pop, _store, tables.Topics, _liveOptions);
        yield return Current(Of<PeekMessageRequestHeader>(RequestCode.PeekMessage, peeks.Peek));
        var probe = new PopProbe(pop.Positions, pop.RetryTopics, pop.Orders, _store, tables.Topics, _time);
        yield return Current(new NotificationProcessor(pop.Check, probe, pop.RetryTopics, pop.HeldNotifications, _liveOptions, _time));
        yield return Of<PollingInfoRequestHeader>(RequestCode.PollingInfo, peeks.CountHeld);
        var assignments = new AssignmentRequests(pop.Modes, pop.ModeFile, pop.Queues, clients.Consumers, _liveOptions);
        yield return Of(RequestCode.QueryAssignment, assignments.AssignAsync);
        yield return Of(RequestCode.SetMessageRequestMode, assignments.SetModeAsync);
        yield return OfBody(RequestCode.GetAllMessageRequestMode, pop.Modes.ToJson);
    }

    private IEnumerable<IRequestProcessor> Clients(SendCheck check, FilterFactory filters)
    {
        var heartbeats = new HeartbeatRequests(clients.Producers, clients.Consumers, tables.Groups, check, filters, _rules, _logger);
        yield return Of(RequestCode.HeartBeat, heartbeats.Register);
        yield return Of<UnregisterClientRequestHeader>(RequestCode.UnregisterClient, heartbeats.Unregister);
        yield return Of(RequestCode.ProxiedConsumers, heartbeats.RegisterProxied);
        yield return Of(RequestCode.CheckClientConfig, heartbeats.CheckFilter);
        var connections = new ConnectionRequests(clients.Producers, clients.Consumers, _time);
        yield return Of<ConsumerGroupRequestHeader>(RequestCode.GetConsumerListByGroup, connections.GetConsumerIds);
        yield return Of<ConsumerGroupRequestHeader>(RequestCode.GetConsumerConnectionList, connections.GetConsumers);
        yield return Of<TopicGroupRequestHeader>(RequestCode.QuerySubscriptionByConsumer, connections.GetSubscription);
        yield return Of<GetProducerConnectionListRequestHeader>(RequestCode.GetProducerConnectionList, connections.GetProducers);
        yield return Of(RequestCode.GetAllProducerInfo, connections.GetAllProducers);
        var locks = new QueueLockRequests(clients.Locks, _time);
        yield return Of(RequestCode.LockBatchMq, locks.LockAsync);
        yield return Of(RequestCode.UnlockBatchMq, locks.Unlock);
    }

    private IEnumerable<IRequestProcessor> Offsets(LiteGroups liteGroups, ReportedOffsets reported)
    {
        var offsets = tables.ConsumerOffsets;
        var queries = new OffsetQueries(offsets, reported, _store, _liveOptions);
        yield return Current(Of<QueryConsumerOffsetRequestHeader>(RequestCode.QueryConsumerOffset, queries.Get));
        yield return Of<QueryCorrectionOffsetRequestHeader>(RequestCode.QueryCorrectionOffset, queries.GetCorrections);
        var updates = new OffsetUpdates(tables.Topics, tables.Groups, offsets, Outdated(), liteGroups, _rules, storeAtFollower);
        yield return Using(Of<UpdateConsumerOffsetRequestHeader>(RequestCode.UpdateConsumerOffset, updates.Update));
        var clones = new OffsetClones(
            tables.Topics, offsets, reported, clients.Consumers, liteGroups, commits.ConsumerOffsets, _liveOptions);
        yield return Of<CloneGroupOffsetRequestHeader>(RequestCode.CloneGroupOffset, clones.CloneAsync);
        var queues = new QueueRequests(_store, _rules);
        yield return Current(Of<SearchOffsetRequestHeader>(RequestCode.SearchOffsetByTimestamp, queues.SearchOffset));
        yield return Current(Of<TopicQueueRequestHeader>(RequestCode.GetMaxOffset, queues.GetMaxOffset));
        yield return Of<TopicQueueRequestHeader>(RequestCode.GetMinOffset, queues.GetMinOffset);
        yield return Current(Of<TopicQueueRequestHeader>(RequestCode.GetEarliestMsgStoretime, queues.GetEarliestStoreTime));
    }

    /// <summary>What admin tools ask about consumers, or ask of them.</summary>
    private IEnumerable<IRequestProcessor> Consumption(LiteGroups liteGroups)
    {
        var calls = new ClientCalls(clients.Consumers, _store, _address);
        yield return Of<GetConsumerRunningInfoRequestHeader>(RequestCode.GetConsumerRunningInfo, calls.GetRunningInfoAsync);
        yield return Of<ConsumeMessageDirectlyRequestHeader>(RequestCode.ConsumeMessageDirectly, calls.ConsumeDirectlyAsync);
        var resets = new InvokeBrokerToResetOffsetProcessor(tables, clients.Consumers, liteGroups, _store, _address, _liveOptions, _logger);
        yield return Current(Using(Of<ResetOffsetRequestHeader>(RequestCode.InvokeBrokerToResetOffset, resets.Process)));
        yield return Of<GetConsumerStatusRequestHeader>(RequestCode.InvokeBrokerToGetConsumerStatus, calls.GetOffsetsAsync);
    }

    private IEnumerable<IRequestProcessor> Topics(NameServerRegistration registration, IReplicatedWrites writes)
    {
        var topics = tables.Topics;
        var remover = new TopicRemover(tables, commits, _store, services.Writer, writes, _liveOptions, _time);
        var admin = new TopicChanges(topics, commits.Topics, remover, registration, _liveOptions, measurements.Events);
        var requests = new TopicRequests(topics, admin, _store, _address, _rules, _logger);
        yield return Of<CreateTopicRequestHeader>(RequestCode.UpdateAndCreateTopic, requests.PutAsync);
        yield return Of(RequestCode.UpdateAndCreateTopicList, requests.PutListAsync);
        yield return Of<TopicRequestHeader>(RequestCode.DeleteTopicInBroker, requests.DeleteAsync);
        yield return Of(RequestCode.DeleteTopicInBrokerList, requests.DeleteListAsync);
        yield return Of<TopicRequestHeader>(RequestCode.GetTopicConfig, requests.Get);
        yield return OfBody(RequestCode.GetAllTopicConfig, topics.ToJson);
        yield return Current(Of<TopicRequestHeader>(RequestCode.GetTopicStatsInfo, requests.GetStats));
        // Tools leave these out of their lists.
        yield return OfBody(RequestCode.GetSystemTopicListFromBroker, () => new TopicList(topics.SystemNames()).Encode());
    }

    private IEnumerable<IRequestProcessor> Groups(LiteGroups liteGroups, ReportedOffsets reported)
    {
        var groups = tables.Groups;
        var admin = new GroupChanges(groups, tables.ConsumerOffsets, commits, _liveOptions, measurements.Events);
        var requests = new GroupRequests(groups, admin, _rules, _logger);
        yield return Of(RequestCode.UpdateAndCreateSubscriptiongroup, requests.PutAsync);
        yield return Of(RequestCode.UpdateAndCreateSubscriptiongroupList, requests.PutListAsync);
        yield return Of<DeleteSubscriptionGroupRequestHeader>(RequestCode.DeleteSubscriptiongroup, requests.DeleteAsync);
        yield return Of(RequestCode.DeleteSubscriptiongroupList, requests.DeleteListAsync);
        yield return Of<GroupRequestHeader>(RequestCode.GetSubscriptiongroupConfig, requests.Get);
        yield return OfBody(RequestCode.GetAllSubscriptiongroupConfig, groups.ToJson);
        var stats = new ConsumeStatsReader(tables.Topics, reported, clients.Consumers, liteGroups, measurements.Stats, _store, _address);
        var progress = new ProgressRequests(stats, tables, clients.Consumers, liteGroups, _store, _address, _time);
        yield return Current(Of<TopicGroupRequestHeader>(RequestCode.QueryConsumeTimeSpan, progress.GetTimeSpans));
        yield return Current(Of<GetConsumeStatsRequestHeader>(RequestCode.GetConsumeStats, progress.GetStats));
        yield return Current(Of<GetConsumeStatsInBrokerRequestHeader>(RequestCode.GetBrokerConsumeStats, progress.GetAllStats));
        yield return Of<TopicRequestHeader>(RequestCode.QueryTopicConsumeByWho, progress.GetGroups);
        yield return Of<GroupRequestHeader>(RequestCode.QueryTopicsByConsumer, progress.GetTopics);
    }

    private IEnumerable<IRequestProcessor> Admin(SendAdmission admission, PullHoldTable holds, IReplication replication)
    {
        yield return OfBody(RequestCode.GetAllConsumerOffset, () => tables.ConsumerOffsets.ToJson(DataVersion.Zero));
        yield return OfBody(RequestCode.GetAllDelayOffset, tables.DelayOffsets.ToJson);
        yield return Of(RequestCode.GetTimerCheckPoint, new TimerRequests(services.Timers).GetCheckpoint);
        yield return OfBody(RequestCode.GetTimerMetrics, TimerRequests.GetMetrics);
        yield return Of<ViewBrokerStatsDataRequestHeader>(RequestCode.ViewBrokerStatsData, measurements.Stats.View);
        var config = new ConfigRequests(_liveOptions, tables.Topics, context.Device, _time, _logger);
        yield return Of(RequestCode.GetBrokerConfig, config.Get);
        yield return Of(RequestCode.UpdateBrokerConfig, config.UpdateAsync);
        var status = new ReplicationStatusRequests(replication as IMasterSlaveReplication, _address, _liveOptions, _store);
        yield return Of(RequestCode.GetBrokerHaStatus, status.GetHaStatus);
        yield return Of(RequestCode.GetBrokerEpochCache, status.GetEpochs);
        var cleanup = new CleanupRequests(services.Cleaner);
        yield return Of(RequestCode.DeleteExpiredCommitlog, cleanup.DeleteLogFiles);
        yield return Of(RequestCode.CleanExpiredConsumequeue, cleanup.DeleteQueuesAsync);
        yield return Of(RequestCode.CleanUnusedTopic, cleanup.DeleteQueuesAsync);
        var coldReads = new ColdReadLimits(_liveOptions);
        yield return Of(RequestCode.UpdateColdDataFlowCtrConfig, coldReads.Update);
        yield return Of(RequestCode.RemoveColdDataFlowCtrConfig, coldReads.Remove);
        yield return OfBody(RequestCode.GetColdDataFlowCtrInfo, coldReads.ToJson);
        var stored = new StoreRuntimeInfo(
            _store, services.Writer, services.Disk, services.Schedule, services.Timers, measurements.Counters, _liveOptions);
        var info = new BrokerRuntimeInfo(stored, measurements.Counters, admission, holds, clients.Watch, _liveOptions, _time);
        yield return OfBody(RequestCode.GetBrokerRuntimeInfo, () => info.Encode((replication as RaftReplication)?.Takeover));
    }

    private IEnumerable<IRequestProcessor> Acl(AclV1Store? store)
    {
        var requests = new AclV1Requests(store, _address, _logger);
        yield return Of<CreateAccessConfigRequestHeader>(RequestCode.UpdateAndCreateAclConfig, requests.PutAccount);
        yield return Of(RequestCode.DeleteAclConfig, requests.DeleteAccount);
        yield return Of(RequestCode.UpdateGlobalWhiteAddrsConfig, requests.PutWhiteAddresses);
        yield return Of(RequestCode.GetBrokerClusterAclInfo, requests.GetVersions);
        yield return Of(RequestCode.ListAccounts, requests.ListAccounts);
    }
}
