using System.Globalization;
using System.Text.RegularExpressions;
using RocketAspire.Client;
using RocketAspire.Client.Admin;
using RocketAspire.Hosting;
using RocketAspire.Operations;
using RocketAspire.Platform;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Production.Failures;

internal static partial class FailureText
{
    private const string UsualPort = "use the name server's port, 9876 by default";

    /// <summary>Returns null for a fault of the tool itself.</summary>
    public static ToolException? Of(Exception failure) => failure switch
    {
        ToolException known => known,
        // Written for the AppHost's switch of the same name.
        RocketMQSettingException setting => new(setting.ExitCode, setting.Message.Replace("--publish ", "publish ", StringComparison.Ordinal)),
        OperationException refused => Of(refused),
        RocketMQNameServersUnavailableException none => NoNameServer(none),
        RocketMQPartialChangeException partial =>
            new(CodeOf(partial.Failed[0].Reason), Line(MessageOf(partial), AdviceOf(partial.Failed[0].Reason))),
        RocketMQException known => new(CodeOf(known), Line(MessageOf(known), AdviceOf(known))),
        RemotingConnectException or RemotingTimeoutException or RemotingSendException =>
            new(ToolExit.Unreachable, Line(failure.Message, AdviceOf(failure))),
        FormatException or ArgumentException => new(ToolExit.WrongArguments, Line(failure.Message, null)),
        IOException or UnauthorizedAccessException or InvalidDataException => new(ToolExit.Failed, Line(failure.Message, null)),
        System.Text.Json.JsonException or Protocol.Bodies.FastJsonException =>
            new(ToolExit.Failed, "the answer of a node or client can't be read"),
        _ => null,
    };

    /// <returns>Null when the step succeeds; otherwise the line for the user.</returns>
    public static async Task<string?> WhyFailedAsync(Func<Task> step)
    {
        try
        {
            await step();
            return null;
        }
        catch (Exception e) when (Of(e) is { } failure)
        {
            return failure.Message;
        }
    }

    private static ToolException Of(OperationException refused)
    {
        var (code, advice) = refused.Refusal switch
        {
            Refusals.InvalidName => (ToolExit.WrongArguments, null),
            Refusals.NoTopic => (ToolExit.NotFound, "see rocketmq topic list"),
            Refusals.NoGroup => (ToolExit.NotFound, "see rocketmq group list"),
            Refusals.NoBroker => (ToolExit.NotFound, "see rocketmq broker list"),
            Refusals.NoCluster => (ToolExit.NotFound, "see rocketmq broker list"),
            Refusals.SeveralClusters => (ToolExit.WrongArguments, "a context can save that option"),
            Refusals.NoAccount => (ToolExit.NotFound, "see rocketmq account list"),
            Refusals.NoSetting when refused.Values[0] is "controller" or "name-server" => (ToolExit.NotFound, "see rocketmq {0} config"),
            Refusals.NoSetting => (ToolExit.NotFound, "see rocketmq broker config {0}"),
            Refusals.NoQueue => (ToolExit.NotFound, "see rocketmq topic show"),
            Refusals.NoGroupSettings => (ToolExit.NotFound, "create them with rocketmq group create"),
            Refusals.NoClient => (ToolExit.Failed, "see rocketmq group clients {0}"),
            Refusals.GroupNotOnBroker => (ToolExit.NotFound, "use rocketmq group create {0} --broker {1}"),
            Refusals.AccountNotOnNode => (ToolExit.NotFound, "add it there with rocketmq account create"),
            Refusals.NoRule => (ToolExit.NotFound, "see rocketmq account list"),
            Refusals.NoOffsets => (ToolExit.NotFound, "see rocketmq offset list {0}"),
            Refusals.NoMaster => (ToolExit.Unreachable, ClusterGap.MasterAdvice),
            Refusals.UnsafeElection => (ToolExit.Failed, "use an administrator's account, and see rocketmq doctor"),
            Refusals.WrongValue => (ToolExit.WrongArguments, null),
            Refusals.BeyondQueue => (ToolExit.WrongArguments, "see rocketmq topic show"),
            Refusals.NeedsRelease => (ToolExit.Failed, "leave that out"),
            Refusals.FixedSetting => (ToolExit.Failed, "change the node's file and restart it"),
            Refusals.HidesMessages or Refusals.HidesWaiting => (ToolExit.Failed, "or add --force to lose them"),
            Refusals.UnreadQueues => (ToolExit.Failed, "give at least as many read queues"),
            Refusals.HiddenAccount => (ToolExit.Failed, "give all its settings and permissions, and --force"),
            Refusals.ReadOnlyBroker => (ToolExit.Failed, "use rocketmq broker set {0} brokerPermission=6"),
            Refusals.Drained => (ToolExit.Failed, "use another one, or rocketmq broker drain {0} --undo"),
            Refusals.NoPriorities => (ToolExit.Failed, "create such a topic with rocketmq topic create --kind priority"),
            Refusals.NotRevived => (ToolExit.Unreachable, "look at the group before you resend again"),
            Refusals.TopicExists => (ToolExit.Failed, "change it with rocketmq topic update"),
            Refusals.GroupExists => (ToolExit.Failed, "change it with rocketmq group update"),
            Refusals.AccountExists => (ToolExit.Failed, "change it with rocketmq account update"),
            Refusals.HasClients => (ToolExit.Failed, "stop them, or use rocketmq offset reset"),
            Refusals.NotWritable => (ToolExit.Failed, "see rocketmq topic route {0}"),
            Refusals.MayBeStored => (ToolExit.Unreachable, "look for it with rocketmq message find {0} before you send it again"),
            Refusals.NotAcknowledged => (ToolExit.Failed, "see rocketmq doctor before you send it again"),
            _ => (ToolExit.Failed, null),
        };
        if (advice is not null) advice = string.Format(CultureInfo.InvariantCulture, advice, [.. refused.Values.Select(Shell.Word)]);
        if (refused.Nearest is { } near) advice = $"did you mean {near}?";
        return new(code, Line(refused.Message, advice));
    }

    /// <summary>What to try when a node has accepted the connection; null when it hasn't.</summary>
    public static string? AdviceOnConnection(string reason) =>
        TlsTrust.IsRefusal(reason) ? TlsTrust.Advice
        : reason.Contains("TLS:", StringComparison.Ordinal) ? "check that the node offers TLS"
        : reason.Contains("closed by the peer", StringComparison.Ordinal)
            ? "check the address; if the node demands TLS, add --tls or --trust"
        : null;

    private static ToolException NoNameServer(RocketMQNameServersUnavailableException none)
    {
        var reasons = none.Attempts.Select(static attempt => attempt.Reason.Message).Distinct(StringComparer.Ordinal);
        // A node that answers this way is a broker.
        var isBroker = none.Attempts.Any(static attempt => attempt.Reason is RocketMQResponseException);
        return new(
            ToolExit.Unreachable,
            Line($"no name server answers: {string.Join("; ", reasons)}",
                isBroker ? UsualPort : AdviceOnConnection(reasons.First()) ?? "check the addresses (--name-servers, NAMESRV_ADDR or rocketmq context), or start a local cluster with rocketmq up"));
    }

    private static string Line(string message, string? advice)
    {
        var line = ForDevelopers().Replace(message.ReplaceLineEndings(" "), "").TrimEnd('.', ' ');
        if (TlsTrust.IsRefusal(line)) return TlsTrust.Explain(line);
        return advice is null || line.Contains(advice, StringComparison.Ordinal) ? line : $"{line}; {advice}";
    }

    private static string MessageOf(RocketMQException failure) => failure switch
    {
        RocketMQResponseException { IsFromProxy: true } refused => $"{refused.Address}: {refused.Remark}",
        RocketMQResponseException refused when IsNoNameServer(refused) => "the node at the name servers' address is no name server",
        RocketMQResponseException { Remark: { Length: > 0 } remark } refused => $"{refused.Address} refused: {remark}",
        RocketMQPartialChangeException { Done.Count: 0 } partial => $"{partial.Message} (done on none)",
        _ => failure.Message,
    };

    private static string? AdviceOf(Exception failure) => failure switch
    {
        RocketMQResponseException { IsFromProxy: true } => null,
        RocketMQResponseException refused when IsNoNameServer(refused) => UsualPort,
        RocketMQResponseException { Remark: { } remark } when IsUnsigned(remark) =>
            "the cluster wants an account: --access-key and --secret-key, or a context with both",
        RocketMQResponseException refused when IsAboutAccount(refused) => refused.Advice ?? "use an account with this permission",
        RocketMQException known => known.Advice,
        RemotingConnectException or RemotingTimeoutException or RemotingSendException =>
            "check that this node runs and that its address can be reached from here (rocketmq broker list)",
        _ => null,
    };

    private static int CodeOf(Exception failure) => failure switch
    {
        RocketMQResponseException refused when IsNoNameServer(refused) => ToolExit.Unreachable,
        RocketMQResponseException refused when IsAboutAccount(refused) => ToolExit.NotPermitted,
        RocketMQResponseException { Code: ResponseCode.TopicNotExist or ResponseCode.SubscriptionGroupNotExist } => ToolExit.NotFound,
        OperationException refused => Of(refused).ExitCode,
        RocketMQTopicNotFoundException => ToolExit.NotFound,
        RocketMQBrokerNotFoundException => ToolExit.Unreachable,
        RemotingConnectException or RemotingTimeoutException or RemotingSendException => ToolExit.Unreachable,
        _ => ToolExit.Failed,
    };

    /// <summary>A broker answers so when it gets a request for name servers.</summary>
    private static bool IsNoNameServer(RocketMQResponseException refused) =>
        refused.Code == ResponseCode.RequestCodeNotSupported
        && refused.RequestCode is RequestCode.GetBrokerClusterInfo or RequestCode.GetAllTopicListFromNameserver;

    /// <summary>Refusals of ACL 1.0 and 2.0 for requests without an account.</summary>
    public static bool IsUnsigned(string remark) =>
        remark.Contains("No accessKey is configured", StringComparison.Ordinal)
        || remark.Contains("username cannot be null", StringComparison.OrdinalIgnoreCase);

    /// <summary>No account may change such a setting while the node runs.</summary>
    private static bool IsFixedSetting(RocketMQResponseException refused) =>
        refused.RequestCode == RequestCode.UpdateControllerConfig
        || refused.Remark?.Contains("black list", StringComparison.Ordinal) == true;

    /// <summary>Apache's ACL 1.0 has no code of its own: its refusals are system errors that name the class.</summary>
    private static bool IsAboutAccount(RocketMQResponseException refused) =>
        (refused.Code == ResponseCode.NoPermission && !IsFixedSetting(refused))
        || (refused.Code == ResponseCode.SystemError
            && (refused.Remark?.Contains("acl", StringComparison.OrdinalIgnoreCase) == true
                || refused.Remark?.Contains("signature", StringComparison.OrdinalIgnoreCase) == true
                || refused.Remark?.Contains("accessKey", StringComparison.OrdinalIgnoreCase) == true));

    /// <summary>The parameter in a text of .NET, and the class and the line of code in a text of Java.</summary>
    [GeneratedRegex(@" \(Parameter '\w+'\)|\b(?:[a-z]+\.)+\w+(?:Exception|Error): |, (?:[\w$<>]+\.)+[\w$<>]+\(\w+\.java:\d+\)")]
    private static partial Regex ForDevelopers();
}
