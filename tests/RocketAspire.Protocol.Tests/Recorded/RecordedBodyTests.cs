using System.Globalization;
using System.Text;
using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Messages;
using static RocketAspire.Protocol.Remoting.RequestCode;

namespace RocketAspire.Protocol.Tests.Recorded;

/// <summary>Each recorded body is read and written again, so every value that the parser changes or drops shows.</summary>
public sealed class RecordedBodyTests
{
    private static readonly Dictionary<int, Func<byte[], byte[]>> Requests = new()
    {
        [HeartBeat] = static body => HeartbeatData.Decode(body).Encode(),
        [LockBatchMq] = static body => LockBatchBody.Decode(body).Encode(),
        [UnlockBatchMq] = static body => LockBatchBody.Decode(body).Encode(),
        [CheckClientConfig] = static body => CheckClientBody.Decode(body).Encode(),
        [RegisterBroker] = static body => RegisterBrokerBody.Decode(body).Encode(),
        [UpdateAndCreateSubscriptiongroup] = static body => SubscriptionGroupConfig.Decode(body).Encode(),
        [SetMessageRequestMode] = static body => MessageRequestMode.Decode(body).Encode(),
        [AuthCreateUser] = static body => UserInfo.Decode(body).Encode(),
        [AuthUpdateUser] = static body => UserInfo.Decode(body).Encode(),
        [AuthUpdateAcl] = static body => AclInfo.Decode(body).Encode(),
        [LiteSubscriptionCtl] = static body => LiteSubscriptionsBody.Decode(body).Encode(),
    };

    private static readonly Dictionary<int, Func<byte[], byte[]>> Responses = new()
    {
        [GetBrokerRuntimeInfo] = static body => KvTable.Decode(body).Encode(),
        [GetConsumerListByGroup] = static body => ConsumerIdList.Decode(body).Encode(),
        [LockBatchMq] = static body => LockedQueuesBody.Decode(body).Encode(),
        [GetRouteinfoByTopic] = static body => TopicRouteData.Decode(body).Encode(false),
        [GetBrokerClusterInfo] = static body => ClusterInfo.Decode(body).Encode(false),
        [GetTopicStatsInfo] = static body => TopicStatsTable.Decode(body).Encode(false),
        [GetConsumerConnectionList] = static body => ConsumerConnections.Decode(body).Encode(),
        [GetConsumeStats] = static body => ConsumeStats.Decode(body).Encode(false),
        [GetKvlistByNamespace] = static body => KvTable.Decode(body).Encode(),
        [InvokeBrokerToResetOffset] = static body => QueueOffsetsBody.Decode(body).Encode(false),
        [QueryTopicConsumeByWho] = static body => GroupList.Decode(body).Encode(),
        [QueryConsumeTimeSpan] = static body => ConsumeTimeSpans.Decode(body).Encode(),
        [GetConsumerRunningInfo] = static body => ConsumerRunningInfo.Decode(body).Encode(true),
        [ViewBrokerStatsData] = static body => BrokerStatsData.Decode(body).Encode(),
        [GetAllProducerInfo] = static body => ProducerTableInfo.Decode(body).Encode(),
        [GetTopicConfig] = static body => TopicConfig.Decode(body).Encode(),
        [GetSubscriptiongroupConfig] = static body => SubscriptionGroupConfig.Decode(body).Encode(),
        [GetAllMessageRequestMode] = static body => MessageRequestModes.Encode(MessageRequestModes.Decode(body)),
        [GetBrokerHaStatus] = static body => HaRuntimeInfo.Decode(body).Encode(),
        [AuthGetUser] = static body => UserInfo.Decode(body).Encode(),
        [AuthListUser] = static body => UserInfo.EncodeList(UserInfo.DecodeList(body)),
        [AuthGetAcl] = static body => AclInfo.Decode(body).Encode(),
        [AuthListAcl] = static body => AclInfo.EncodeList(AclInfo.DecodeList(body)),
    };

    /// <summary>We don't write a state version of 0.</summary>
    [Fact]
    public void Requests_keep_each_value() => Assert.Equal(["103 stateVersion"], Dropped(Requests, isResponse: false));

    /// <summary>The listed fields repeat another one as text, or belong to features that we don't use.</summary>
    [Fact]
    public void Responses_keep_each_value() => Assert.Equal(
        [
            "105 enableActingMaster", "106 enableActingMaster", "202 topicPutTps", "303 consumeTimeStampStr", "303 maxTimeStampStr",
            "303 minTimeStampStr", "907 masterFlushOffset",
        ],
        Dropped(Responses, isResponse: true));

    /// <summary>The comparison above reads both sides with our JSON parser, so these values check that parser itself.</summary>
    [Fact]
    public void The_keys_and_numbers_of_fastjson2_are_read()
    {
        var (queue, offset) = ConsumeStats.Decode(Recording.ResponseTo(GetConsumeStats).Body).Queues[0];
        Assert.Equal((new MessageQueue("%LMQ%$Chats$f182b3", "broker-a", 0), new ConsumeOffset(5, 5, 1798577218688)), (queue, offset));
        var hour = FastJson.Parse(Recording.ResponseTo(ViewBrokerStatsData).Body)["statsHour"];
        Assert.Equal((10, 0.016666666666666666), (hour["sum"].AsInt64(), hour["tps"].AsDouble()));
        var cluster = FastJson.Parse(Recording.ResponseTo(GetBrokerClusterInfo).Body);
        Assert.Equal("127.0.0.1:9887", cluster["brokerAddrTable"]["broker-a"]["brokerAddrs"].AsStringMap()["0"]);
    }

    [Theory]
    [InlineData(PullMessage)]
    [InlineData(QueryMessage)]
    [InlineData(ViewMessageById)]
    [InlineData(PopMessage)]
    [InlineData(PopLiteMessage)]
    public void Stored_messages_keep_each_byte(int code)
    {
        var frames = Recording.Frames.Where(frame => frame.RequestCode == code && frame is { IsResponse: true, Body.Length: > 0 }).ToList();
        Assert.NotEmpty(frames);
        Assert.All(frames, static frame => Assert.Equal(frame.Body, MessageRecordCodec.DecodeAll(frame.Body).SelectMany(Encode)));
    }

    [Fact]
    public void A_batch_keeps_each_byte()
    {
        var body = Recording.Frames.First(static frame => frame.RequestCode == SendMessageV2 && frame.Fields["m"] == "true").Body;

        Assert.True(BatchMessageCodec.TryDecode(body, int.MaxValue, out var messages));

        Assert.Equal(body, BatchMessageCodec.Encode(messages));
    }

    [Fact]
    public void The_settings_of_a_name_server_are_read_and_known()
    {
        var file = PropertiesFile.Parse(Recording.ResponseTo(GetNamesrvConfig).Body);

        Assert.Equal(("9876", "configBlackList;configStorePath;kvConfigPath"), (file.Get("listenPort"), file.Get("configBlackList")));
        Assert.Equal([], file.Lines.Select(static line => line.Key).Where(static key => NameServerConf.Find(key) is null));
    }

    private static byte[] Encode(MessageRecord record)
    {
        return MessageRecordCodec.EncodeAll(record);
    }

    /// <summary>The fields whose recorded value is missing after reading and writing, as <c>code field</c>.</summary>
    private static SortedSet<string> Dropped(Dictionary<int, Func<byte[], byte[]>> parsers, bool isResponse)
    {
        var dropped = new SortedSet<string>(StringComparer.Ordinal);
        foreach (var (code, again) in parsers)
        {
            // One request is an empty object, to which the proxy answers that it doesn't know the code.
            var frames = Recording.Frames.Where(frame => frame.RequestCode == code && frame.IsResponse == isResponse)
                .Where(static frame => frame.Body.Length > "{}".Length).ToList();
            Assert.NotEmpty(frames);
            foreach (var frame in frames)
            {
                var written = Values(FastJson.Parse(again(frame.Body)), "");
                foreach (var value in Values(FastJson.Parse(frame.Body), ""))
                {
                    // It belongs to static topics.
                    if (value.Path.Contains("/mappingDataVersion/", StringComparison.Ordinal)) continue;
                    var isKept = written.Remove(value);
                    if (!isKept) dropped.Add($"{code} {value.Path[(value.Path.LastIndexOf('/') + 1)..]}");
                }
            }
        }

        return dropped;
    }

    /// <summary>Each plain value with its path. The paths have no index, because Java's sets have no order.</summary>
    private static List<(string Path, string Text)> Values(FastJsonElement json, string path)
    {
        var values = new List<(string, string)>();
        foreach (var item in json.Items) values.AddRange(Values(item, path));
        foreach (var (key, value) in json.Properties) values.AddRange(Values(value, $"{path}/{Name(key)}"));
        if (json.Kind is not (FastJsonKind.Object or FastJsonKind.Array)) values.Add((path, Text(json)));
        return values;
    }

    private static string Name(FastJsonElement key) =>
        key.Kind == FastJsonKind.Object ? Encoding.UTF8.GetString(key.RawBytes) : key.ToString();

    private static string Text(FastJsonElement value) =>
        value.Kind == FastJsonKind.Number && value.ToString().Contains('.', StringComparison.Ordinal)
            ? value.AsDouble().ToString(CultureInfo.InvariantCulture)
            : value.ToString();
}
