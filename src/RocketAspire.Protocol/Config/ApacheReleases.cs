namespace RocketAspire.Protocol.Config;

/// <summary>Which releases of Apache RocketMQ read a key, where not all do.</summary>
/// <remarks>
/// By the setters of BrokerConfig, MessageStoreConfig, NettyServerConfig, NettyClientConfig, AuthConfig, NamesrvConfig and
/// ControllerConfig at the tags <c>rocketmq-all-4.7.0</c> to <c>rocketmq-all-5.3.3</c> of <c>https://github.com/apache/rocketmq</c>, and
/// at its branch <c>develop</c> for later releases. 5.4.0 and later are told apart by the pull request that brought a key. A test
/// compares the table with the jars of 5.5.0. Keys of MessageStoreConfig that came after 5.5.0 are missing.
/// </remarks>
internal static class ApacheReleases
{
    /// <summary>The first release (<c>from</c>) or the last one (<c>to</c>), then the keys.</summary>
    private const string LinesOf5 =
        """
        from 5.1.0 autoMessageVersionOnTopicLen batchDispatchRequestThreadPoolNums broadcastOffsetExpireMaxSecond
        from 5.1.0 broadcastOffsetExpireSecond brokerElectionPriority channelExpiredTimeout commitLogRollingInterval
        from 5.1.0 commitLogRollingMinimumSize compactionCqMappedFileSize compactionMappedFileSize compactionScheduleInternal
        from 5.1.0 compactionThreadNum controllerHeartBeatTimeoutMills enableBroadcastOffsetStore enableBuildConsumeQueueConcurrently
        from 5.1.0 enableCompaction enableNotifyAfterPopOrderLockRelease enableSkipLongAwaitingAck estimateAccumulation
        from 5.1.0 fetchControllerAddrByDnsLookup fetchNameSrvAddrByDnsLookup maxCommitJitter maxConsumeQueueScan maxOffsetMapSize
        from 5.1.0 metricGrpcExporterIntervalInMills metricGrpcExporterTimeOutInMills metricsExporterType metricsGrpcExporterHeader
        from 5.1.0 metricsGrpcExporterTarget metricsInDelta metricsLabel metricsPromExporterHost metricsPromExporterPort
        from 5.1.0 needWaitForService ossAccessKey ossBucket ossEndpoint ossSecretKey readAheadBatchSizeFactorThreshold
        from 5.1.0 readAheadCacheExpireDuration readAheadCacheSizeThresholdRate readAheadMaxFactor readAheadMessageCountThreshold
        from 5.1.0 readAheadMessageSizeThreshold readAheadMinFactor recoverConcurrently recoverThreadPoolNums reviveAckWaitMs
        from 5.1.0 sampleCountThreshold socksProxyConfig subscriptionExpiredTimeout tieredBackendServiceProvider
        from 5.1.0 tieredMetadataServiceProvider tieredStorageLevel tieredStoreCommitLogMaxSize tieredStoreConsumeQueueMaxSize
        from 5.1.0 tieredStoreFileReservedTime tieredStoreFilepath tieredStoreGroupCommitCount tieredStoreGroupCommitSize
        from 5.1.0 tieredStoreIndexFileMaxHashSlotNum tieredStoreIndexFileMaxIndexNum tieredStoreIndexFileRollingIdleInterval
        from 5.1.0 tieredStoreMaxGroupCommitCount transactionOpBatchInterval transactionOpMsgMaxSize useServerSideResetOffset
        from 5.1.0 validateSystemTopicWhenUpdateTopic waitSecondsForService
        from 5.1.1 metricLoggingExporterIntervalInMills storePathBrokerIdentity useStaticSubscription
        from 5.1.2 accessMessageInMemoryHotRatio cgColdReadThreshold coldCtrStrategyEnable coldDataFlowControlEnable coldDataScanEnable
        from 5.1.2 dataReadAheadEnable enablePopBatchAck globalColdReadThreshold objectStoreAccessKey objectStoreBucket
        from 5.1.2 objectStoreEndpoint objectStoreSecretKey sampleSteps tieredStoreFilePath timerColdDataCheckIntervalMs
        from 5.1.2 scanInactiveMasterInterval usePIDColdCtrStrategy
        from 5.1.3 fetchNamesrvAddrInterval
        from 5.1.4 deleteTopicWithBrokerRegistration enableMixedMessageType enableRocksDBLog enableSingleTopicRegister
        from 5.1.4 enableSplitRegistration initPopOffsetByCheckMsgInMem memTableFlushInterval metricsOtelCardinalityLimit
        from 5.1.4 popResponseReturnActualRetryTopic realTimePersistRocksDBConfig splitRegistrationSize storeType topicQueueLockNum
        from 5.2.0 cleanRocksDBDirtyCQIntervalMin configBlackList controllerType electMasterMaxRetryCount enablePopMessageThreshold
        from 5.2.0 enableReconnectForGoAway enableRetryTopicV2 jRaftControllerRPCAddr jRaftElectionTimeoutMs jRaftGroupId jRaftInitConf
        from 5.2.0 jRaftScanWaitTimeoutMs jRaftServerId jRaftSnapshotIntervalSecs
        from 5.2.0 enableShutdownGracefully enableTransparentRetry enabledAppendPropCRC forceVerifyPropCRC maxFilterMessageSize
        from 5.2.0 maxReconnectIntervalTimeSeconds memTableFlushIntervalMs popInflightMessageThreshold recordGetMessageResult
        from 5.2.0 retrieveMessageFromPopRetryTopicV1 shutdownWaitTimeSeconds statRocksDBCQIntervalSec timerSkipUnknownError
        from 5.2.0 transactionMetricFlushInterval
        from 5.3.0 aclCacheExpiredSecond aclCacheMaxNum aclCacheRefreshSecond authConfigPath authenticationEnabled
        from 5.3.0 authenticationMetadataProvider authenticationProvider authenticationStrategy authenticationWhitelist
        from 5.3.0 authorizationEnabled authorizationMetadataProvider authorizationProvider authorizationStrategy authorizationWhitelist
        from 5.3.0 clusterName configName initAuthenticationUser innerClientAuthenticationCredentials migrateAuthFromV1Enabled
        from 5.3.0 readAheadCacheEnable readUnCommitted scanAvailableNameSrv statefulAuthenticationCacheExpiredSecond
        from 5.3.0 statefulAuthenticationCacheMaxNum statefulAuthorizationCacheExpiredSecond statefulAuthorizationCacheMaxNum
        from 5.3.0 tieredStoreCrcCheckEnable tieredStoreGroupCommit tieredStoreGroupCommitTimeout tieredStoreMaxFallBehindSize
        from 5.3.0 tieredStoreMaxPendingLimit userCacheExpiredSecond userCacheMaxNum userCacheRefreshSecond
        from 5.3.0 waitTimeMillsInAdminBrokerQueue
        from 5.3.1 batchWriteKvCqSize popFromRetryProbability putConsumeQueueDataByFileChannel rocksdbCQDoubleWriteEnable
        from 5.3.1 serverNettyWorkerGroupEnable skipWhenCKRePutReachMaxTimes tieredStoreDeleteFileEnable tieredStoreDeleteFileInterval
        from 5.3.1 transferMetadataJsonToRocksdb transferOffsetJsonToRocksdb updateNameServerAddrPeriod
        from 5.3.2 allowRecallWhenBrokerNotWriteable appendAckAsync appendCkAsync bottomMostCompressionTypeForConsumeQueueStore
        from 5.3.2 clearRetryTopicWhenDeleteTopic configManagerVersion enableLmqStats enableNotifyBeforePopCalculateLag
        from 5.3.2 popConsumerFSServiceInit popConsumerKVServiceEnable popConsumerKVServiceInit popConsumerKVServiceLog
        from 5.3.2 popLongPollingForceNotifyInterval popReviveMaxAttemptTimes popReviveMaxReturnSizePerRead recallMessageEnable
        from 5.3.2 rocksdbCompressionType rocksdbFlushWalFrequency rocksdbWalFileRollingThreshold spinLockCollisionRetreatOptimalDegree
        from 5.3.2 timerEnableRetryUntilSuccess useABSLock
        from 5.3.3 enableCreateSysGroup enableFastChannelEventProcess enableRegisterProducer maxStatsIdleTimeInMinutes
        from 5.3.3 printChannelGroups printChannelGroupsMinNum
        from 5.3.4 combineAssignOffsetCQType combineCQEnableCheckSelf combineCQLoadingCQTypes combineCQMaxExtraSearchCommitLogFiles
        from 5.3.4 combineCQPreferCQType enableAcceleratedRecovery enableConnectionMetrics enableLagAndDlqMetrics
        from 5.3.4 enableLogConsumeQueueRepeatedlyBuildWhenRecover enableMessageStoreMetrics enablePopMetrics enableRemotingMetrics
        from 5.3.4 enableRequestMetrics enableRunningFlagsInFlush enableSplitMetadata enableStatsMetrics enableTransactionMetrics
        from 5.3.4 popPollingMapExpireTimeSeconds splitMetadataSize writeWithoutMmap
        from 5.4.0 appendTopicForTimerDeleteKey commitLogRecoverMaxNum indexFileReadEnable indexFileWriteEnable indexRocksDBEnable
        from 5.4.0 maxRocksDBIndexQueryDays popFromRetryProbabilityForPriority popReviveConcurrency priorityOrderAsc sharedByteBufferNum
        from 5.4.0 timerRecallToTimelineEnable timerRecallToTimeWheelEnable timerRocksDBEnable timerRocksDBPrecisionMs
        from 5.4.0 timerRocksDBRollIntervalHours timerRocksDBRollMaxTps timerRocksDBRollRangeHours timerRocksDBStopScan
        from 5.4.0 timerRocksDBTimeExpiredMaxTps timerWheelSnapshotFlush timerWheelSnapshotIntervalMs transRocksDBEnable
        from 5.4.0 transWriteOriginTransHalfEnable useSeparateRetryQueue useSingleRocksDBForAllConfigs
        from 5.5.0 enableLiteEventMode enableLitePopLog liteEventCheckInterval liteEventFullDispatchDelayTime
        from 5.5.0 liteEventFullDispatchDelayTimeForWildcardGroup liteLagCountMetricsEnable liteLagLatencyCollectEnable
        from 5.5.0 liteLagLatencyMetricsEnable liteLagLatencyTopK liteSubscriptionCheckInterval liteSubscriptionCheckTimeoutMills
        from 5.5.0 liteTtlCheckInterval maxClientEventCount maxLiteSubscriptionCount maxMessageFilterNumForNotification minLiteTTl
        from 5.5.0 persistConsumerOffsetIncrementally popReviveSkipIfGroupAbsent transactionCheckRocksdbCoreThreads
        from 5.5.0 transactionCheckRocksdbMaxThreads transactionCheckRocksdbQueueCapacity useMessageFilterForNotification
        from 5.5.0 checkCommitLogOffsetOnRecover combineCQUseRocksdbForLmq enableLmqQuota iteratorWhenUseRocksdbConsumeQueue
        from 5.5.0 metricsExportBatchMaxDataPoints timerReputServiceCorePoolSize timerReputServiceMaxPoolSize
        from 5.5.0 timerReputServiceQueueCapacity useSeparateStorePathForRocksdbCQ
        from 5.5.1 batchDeleteSubscriptionGroupMaxRate batchDeleteTopicMaxRate metricsExportBatchMaxConcurrent
        from 5.5.1 liteEventCapacityCacheTtlMs metricsExportBatchSplitEnabled metricsExportOtelMemoryMode popOrderLockTimerTickMs
        from 5.5.1 popOrderLockTimerTicksPerWheel
        to 5.1.0 filterServerNums maxDelayTime
        to 5.1.1 ossAccessKey ossBucket ossEndpoint ossSecretKey tieredStoreFilepath
        to 5.1.4 memTableFlushInterval
        to 5.2.0 readAheadBatchSizeFactorThreshold readAheadMaxFactor readAheadMinFactor
        to 5.3.0 maxCommitJitter tieredStoreIndexFileRollingIdleInterval tieredStoreMaxFallBehindSize
        to 5.3.1 batchWriteKvCqSize enableTransparentRetry transferMetadataJsonToRocksdb transferOffsetJsonToRocksdb
        to 5.5.0 enableLiteEventMode
        """;

    /// <summary>RocketMQ 4 went on beside 5, so a key can have a first release in both.</summary>
    private const string LinesOf4 =
        """
        from 4.7.1 autoDeleteUnusedStats
        from 4.8.0 enableBatchPush preferredLeaderId
        from 4.9.0 enableScheduleMessageStats
        from 4.9.2 readOnlyCommitLogStorePaths
        from 4.9.3 enableDetailStat enableLmq enableMultiDispatch enableScheduleAsyncDeliver isolateLogEnable maxLmqConsumeQueueNum
        from 4.9.3 putMessageFutureThreadPoolNums putThreadPoolQueueCapacity scheduleAsyncDeliverMaxPendingLimit
        from 4.9.3 scheduleAsyncDeliverMaxResendNum2Blocked serverSocketBacklog slaveTimeout writeBufferHighWaterMark
        from 4.9.3 writeBufferLowWaterMark
        from 4.9.4 storePathDLedgerCommitLog
        from 4.9.8 configBlackList
        """;

    /// <summary>Only the keys that RocketAspire generates, by the setters of ProxyConfig and AuthConfig.</summary>
    private const string LinesOfProxy =
        """
        from 5.1.0 enableAclRpcHookForClusterMode metricsExporterType metricsPromExporterHost metricsPromExporterPort proxyClusterName
        from 5.1.0 remotingAccessAddr remotingListenPort tlsCertPath tlsKeyPath tlsTestModeEnable
        from 5.3.0 authenticationEnabled authenticationMetadataProvider authorizationEnabled authorizationMetadataProvider
        to 5.0.0 grpcTlsCertPath grpcTlsKeyPath grpcTlsTestModeEnable
        to 5.3.2 enableACL
        """;

    private static readonly Lazy<KeyRanges> Of5 = new(static () => Read(LinesOf5));
    private static readonly Lazy<KeyRanges> Of4 = new(static () => Read(LinesOf4));
    private static readonly Lazy<KeyRanges> OfProxy = new(static () => Read(LinesOfProxy));

    /// <summary>Null when it was there in 5.0.0, or never.</summary>
    public static string? FirstOf(string key) => Of5.Value.First.GetValueOrDefault(key);

    /// <summary>Null when it is still there, or never was.</summary>
    public static string? LastOf(string key) => Of5.Value.Last.GetValueOrDefault(key);

    /// <summary>Whether the release lies between the first and the last one of a broker's or name server's key.</summary>
    public static bool IsInRange(string key, ApacheRelease release)
    {
        var ranges = release.Major < 5 && Of4.Value.First.ContainsKey(key) ? Of4 : Of5;
        return ranges.Value.Contains(key, release);
    }

    /// <summary>Whether the release lies between the first and the last one of a proxy's key.</summary>
    public static bool IsInRangeOfProxy(string key, ApacheRelease release) => OfProxy.Value.Contains(key, release);

    private static KeyRanges Read(string lines)
    {
        var ranges = new KeyRanges(new(StringComparer.Ordinal), new(StringComparer.Ordinal));
        foreach (var line in lines.AsSpan().EnumerateLines())
        {
            var words = line.ToString().Split(' ');
            foreach (var key in words.AsSpan(2)) (words[0] == "from" ? ranges.First : ranges.Last)[key] = words[1];
        }

        return ranges;
    }

    private sealed record KeyRanges(Dictionary<string, string> First, Dictionary<string, string> Last)
    {
        public bool Contains(string key, ApacheRelease release)
        {
            var isTooEarly = release < ApacheRelease.Find(First.GetValueOrDefault(key, ""));
            var isTooLate = release > ApacheRelease.Find(Last.GetValueOrDefault(key, ""));
            return !isTooEarly && !isTooLate;
        }
    }
}
