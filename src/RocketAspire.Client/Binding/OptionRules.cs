using RocketAspire.Protocol.Messages;

namespace RocketAspire.Client.Binding;

/// <summary>What an option's setter doesn't check, and what a client would refuse or ignore at its start.</summary>
/// <remarks>
/// Each check of a client's start for conflicting options must be repeated here, so that an option's key can't keep an upgraded service
/// from starting.
/// </remarks>
internal static class OptionRules
{
    public static string? WhyInvalid(string name, object value) => (name, value) switch
    {
        (nameof(RocketMQReceiverOptions.LiteTopics), string[] names) when names.Any(static one => LiteTopics.WhyInvalid(one) is not null) =>
            "one of its names isn't valid for a Lite topic",
        (nameof(RocketMQConsumerOptions.OffsetFile), string path) when !IsUsable(path) => "it names a folder, or a file that can't be read",
        _ => null,
    };

    /// <summary>Why the option can't be set beside the others; null: it can.</summary>
    public static string? WhyUnsuitable(object options, string name) => (name, options) switch
    {
        (nameof(RocketMQConsumerOptions.ConsumeFromTime),
            RocketMQConsumerOptions { ConsumeFromWhere: not ConsumeFromWhere.Timestamp }
            or RocketMQReceiverOptions { ConsumeFromWhere: not ConsumeFromWhere.Timestamp }) => "it needs ConsumeFromWhere=Timestamp",
        (nameof(RocketMQReceiverOptions.LiteTopics), RocketMQReceiverOptions { LiteParent: null }) => "it needs a LiteParent",
        (nameof(RocketMQConsumerOptions.OffsetFile), RocketMQConsumerOptions { MessageModel: MessageModel.Clustering }) =>
            "it needs Broadcasting",
        (nameof(RocketMQConsumerOptions.PrefetchSpan), RocketMQConsumerOptions { Orderly: true }) => "it has no effect with Orderly",
        (nameof(RocketMQConsumerOptions.PrefetchSpan) or nameof(RocketMQConsumerOptions.RebalanceInterval)
            or nameof(RocketMQConsumerOptions.PrefetchBytes) or nameof(RocketMQConsumerOptions.TotalPrefetchBytes),
            RocketMQConsumerOptions { Pop: true }) => "it has no effect with Pop",
        (nameof(RocketMQEndpointOptions.InstanceName) or nameof(RocketMQEndpointOptions.ConnectTimeout)
            or nameof(RocketMQEndpointOptions.RouteInterval) or nameof(RocketMQEndpointOptions.HeartbeatInterval)
            or nameof(RocketMQEndpointOptions.SerializeType), RocketMQEndpointOptions { Client: not null }) =>
            "the code passes a Client with options of its own",
        _ => null,
    };

    private static bool IsUsable(string path)
    {
        try
        {
            if (Path.Exists(Path.GetFullPath(path))) File.OpenRead(path).Dispose();
            return !Path.EndsInDirectorySeparator(path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return false;
        }
    }
}
