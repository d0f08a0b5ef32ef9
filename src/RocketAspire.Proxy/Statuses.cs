using Google.Protobuf;
using Google.Protobuf.Reflection;
using RocketAspire.Client;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Proxy.V2;

namespace RocketAspire.Proxy;

/// <summary>Makes the statuses of answers, with Apache's codes and messages.</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/proxy/src/main/java/org/apache/rocketmq/proxy/grpc/v2/common/ResponseBuilder.java
/// </remarks>
internal static class Statuses
{
    private const string AclExceptionName = "org.apache.rocketmq.acl.common.AclException";

    private static readonly EnumDescriptor Codes = DefinitionReflection.Descriptor.FindTypeByName<EnumDescriptor>(nameof(Code));
    private static readonly EnumDescriptor ClientTypes = DefinitionReflection.Descriptor.FindTypeByName<EnumDescriptor>(nameof(ClientType));

    public static Status Ok => Of(Code.Ok);

    public static Status? In(IMessage answer) =>
        answer as Status ?? answer.Descriptor.FindFieldByName("status")?.Accessor.GetValue(answer) as Status;

    /// <summary>An answer that has only a status.</summary>
    public static T Answer<T>(Status status)
        where T : IMessage, new()
    {
        var answer = new T();
        answer.Descriptor.FindFieldByName("status").Accessor.SetValue(answer, status);
        return answer;
    }

    /// <param name="message">Null: the code's name.</param>
    public static Status Of(Code code, string? message = null) => new() { Code = code, Message = message ?? NameOf(code) };

    /// <summary>
    /// Converts a broker's answer. A refusal of the proxy's own account becomes FORBIDDEN, where Apache's proxy answers
    /// INTERNAL_SERVER_ERROR.
    /// </summary>
    public static Status Of(int remotingCode, string? remark) =>
        Of(
            remotingCode == ResponseCode.SystemError && remark?.StartsWith(AclExceptionName, StringComparison.Ordinal) == true
                ? Code.Forbidden
                : CodeOf(remotingCode),
            remark ?? remotingCode.ToString(System.Globalization.CultureInfo.InvariantCulture)
        );

    public static Status Of(Exception exception) =>
        exception switch
        {
            RocketMQTopicNotFoundException missing => Of(
                Code.TopicNotFound,
                $"No topic route info in name server for the topic: {missing.Topic}"
            ),
            RocketMQResponseException answered => Of(answered.Code, answered.Remark),
            RemotingFrameException => Of(Code.PayloadTooLarge, $"the request is too large, max is {RemotingFrame.MaxLength}"),
            RemotingTimeoutException => Of(Code.ProxyTimeout, exception.Message),
            _ => Of(Code.InternalServerError, exception.Message.ReplaceLineEndings(" ")),
        };

    /// <summary>The overall status of several entries: their status when they all agree.</summary>
    public static Status Over(IEnumerable<Status> statuses, string whenEmpty)
    {
        Code? common = null;
        foreach (var status in statuses)
        {
            if (common is { } code && code != status.Code) return Of(Code.MultipleResults);
            common = status.Code;
        }

        return common is { } theirs ? Of(theirs) : Of(Code.InternalServerError, whenEmpty);
    }

    /// <summary>As the protocol's definition spells it.</summary>
    public static string NameOf(Code code) => Codes.FindValueByNumber((int)code)?.Name ?? code.ToString();

    /// <summary>As the protocol's definition spells it.</summary>
    public static string NameOf(ClientType type) => ClientTypes.FindValueByNumber((int)type)?.Name ?? "UNRECOGNIZED";

    private static Code CodeOf(int remotingCode) => remotingCode switch
    {
        ResponseCode.Success => Code.Ok,
        ResponseCode.SystemBusy => Code.TooManyRequests,
        ResponseCode.RequestCodeNotSupported => Code.NotImplemented,
        ResponseCode.TopicNotExist => Code.TopicNotFound,
        ResponseCode.NoPermission => Code.Forbidden,
        ResponseCode.SubscriptionParseFailed => Code.IllegalFilterExpression,
        ResponseCode.LmqQuotaExceeded => Code.LiteTopicQuotaExceeded,
        ResponseCode.LiteSubscriptionQuotaExceeded => Code.LiteSubscriptionQuotaExceeded,
        ResponseCode.SubscriptionGroupNotExist => Code.ConsumerGroupNotFound,
        _ => Code.InternalServerError,
    };
}
