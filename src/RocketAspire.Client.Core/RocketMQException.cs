using System.Globalization;
using RocketAspire.Client.Common;

namespace RocketAspire.Client;

/// <summary>
/// The base class of the exceptions that report that the cluster refused a request or didn't answer. <see cref="IsTransient"/> shows
/// whether a retry can succeed.
/// </summary>
public abstract class RocketMQException(string message, Exception? inner = null) : Exception(message, inner)
{
    /// <summary>A one-line suggestion for fixing the problem, or null if there is none.</summary>
    public virtual string? Advice => null;

    /// <summary>
    /// Whether a broker may have stored the message despite this error, so that sending it again can create a duplicate. For other requests
    /// that got no response, true means that the server may have carried them out.
    /// </summary>
    public virtual bool MayBeStored => false;

    /// <summary>
    /// Whether the cause is temporary, such as an election, an outage or an overload, so that the same call can succeed later. If false,
    /// the call keeps failing until the request, a setting or a permission changes.
    /// </summary>
    public virtual bool IsTransient => false;

    /// <summary>The message and the advice in one line.</summary>
    internal string Explanation =>
        Advice is { } advice && !Message.Contains(advice, StringComparison.Ordinal) ? $"{Message}; {advice}" : Message;

    /// <summary>Returns the text for logs, with the advice after the message.</summary>
    public override string ToString()
    {
        var text = base.ToString();
        var head = $"{GetType().FullName}: {Message}";
        return
            Advice is { } advice && !Message.Contains(advice, StringComparison.Ordinal) && text.StartsWith(head, StringComparison.Ordinal)
            ? text.Insert(head.Length, $" (advice: {advice})")
            : text;
    }
}

/// <summary>Thrown when a name server or broker answers with an error code.</summary>
public sealed class RocketMQResponseException(string address, int requestCode, int code, string? remark)
    : RocketMQException(
        string.Create(
            CultureInfo.InvariantCulture,
            $"{address} answered request {requestCode} with code {code}: {remark ?? "no reason given"}"
        )
    )
{
    /// <summary>The node that answered, as <c>ip:port</c>.</summary>
    public string Address { get; } = address;

    /// <summary>The protocol code of the request that failed. See <see cref="Protocol.Remoting.RequestCode"/>.</summary>
    public int RequestCode { get; } = requestCode;

    /// <summary>The error code of the response. See <see cref="ResponseCode"/>.</summary>
    public int Code { get; } = code;

    /// <summary>The server's explanation of the error, or null if it gave none.</summary>
    public string? Remark { get; } = remark;

    /// <summary>True when an earlier attempt may have stored the message.</summary>
    internal bool IsStoredBefore { get; init; }

    /// <summary>The node is a proxy, which doesn't serve this request.</summary>
    internal bool IsFromProxy => Remark is ProxyDetector.Refusal;

    public override string? Advice => ResponseAdvice.For(RequestCode, Code, Remark);

    public override bool IsTransient => RefusedCodes.AreTransient(Code, Remark);

    /// <remarks>True if an earlier attempt may have stored the message, or if the code says that the broker stored it.</remarks>
    /// <inheritdoc/>
    public override bool MayBeStored => IsStoredBefore
        || Code is ResponseCode.Success or ResponseCode.FlushDiskTimeout or ResponseCode.SlaveNotAvailable
            or ResponseCode.FlushSlaveTimeout;
}

/// <summary>Thrown when no name server answers. The message contains the reason for each of them.</summary>
public sealed class RocketMQNameServersUnavailableException(IReadOnlyList<(string Address, Exception Reason)> attempts)
    : RocketMQException(
        "no name server answers: " + string.Join("; ", attempts.Select(static attempt => attempt.Reason.Message)),
        attempts[^1].Reason
    )
{
    /// <summary>Each name server that was tried, with the reason why it failed.</summary>
    public IReadOnlyList<(string Address, Exception Reason)> Attempts { get; } = attempts;

    public override bool IsTransient => true;

    public override string Advice => "check the addresses of the name servers, and whether a firewall or different TLS settings prevent "
        + "the connection";
}

/// <summary>Thrown when no name server has a route for a topic: the topic doesn't exist, or none of its brokers is registered.</summary>
public sealed class RocketMQTopicNotFoundException(string topic)
    : RocketMQException($"no name server knows a route for topic {topic}")
{
    /// <summary>The topic that wasn't found.</summary>
    public string Topic { get; } = topic;

    /// <remarks>Always true, because name servers also forget a topic while all of its brokers are down.</remarks>
    /// <inheritdoc/>
    public override bool IsTransient => true;

    public override string Advice =>
        "create the topic (in an AppHost: AddTopic, and WithReference for this service), or check that its brokers run";
}

/// <summary>Describes one failed attempt to send a message.</summary>
/// <param name="BrokerName">The broker group of the selected queue.</param>
/// <param name="Address">The master's address as <c>ip:port</c>, or null if the group has no master.</param>
/// <param name="Code">The response code, or null if there was no response.</param>
/// <param name="Reason">Why the attempt failed.</param>
public sealed record SendAttempt(string BrokerName, string? Address, int? Code, string Reason)
{
    /// <summary>The number of consecutive attempts with this result.</summary>
    public int Times { get; init; } = 1;

    /// <summary>Whether the broker may have stored the message. If false, it didn't receive the message or refused it.</summary>
    public bool MayBeStored { get; init; }

    /// <summary>The broker stores less safely than configured.</summary>
    internal bool IsUnacknowledged =>
        Code is ResponseCode.FlushDiskTimeout or ResponseCode.SlaveNotAvailable or ResponseCode.FlushSlaveTimeout;

    internal static bool AnyUnacknowledged(IReadOnlyList<SendAttempt> attempts, string brokerName)
    {
        // The usual send has no failed attempt, and a lambda would be allocated for it too.
        for (var i = 0; i < attempts.Count; i++)
        {
            if (attempts[i].IsUnacknowledged && attempts[i].BrokerName == brokerName) return true;
        }

        return false;
    }

    public override string ToString() =>
        $"{BrokerName}{(Address is null ? "" : $" ({Address})")}: "
            + $"{(Code is { } code ? $"code {code}, " : "")}{Reason}{(Times > 1 ? $" ({Times} times)" : "")}";
}

/// <summary>
/// Thrown when no broker acknowledged a message. Check <see cref="MayBeStored"/> before you send it again, because a broker that didn't
/// answer may have stored it.
/// </summary>
public sealed class RocketMQSendException(
    string topic,
    IReadOnlyList<SendAttempt> attempts,
    bool ranOutOfTime,
    TimeSpan after,
    Exception? inner = null
) : RocketMQException(Describe(topic, attempts, ranOutOfTime, after), inner)
{
    /// <summary>The topic to which the message was sent.</summary>
    public string Topic { get; } = topic;

    /// <summary>The failed attempts in order. The list is empty if the timeout expired before the first attempt.</summary>
    public IReadOnlyList<SendAttempt> Attempts { get; } = attempts;

    /// <summary>The response code of the last attempt, or null if it got no response.</summary>
    public int? Code => Attempts.Count == 0 ? null : Attempts[^1].Code;

    /// <summary>True if the send timed out, or false if it used up its attempts.</summary>
    public bool RanOutOfTime { get; } = ranOutOfTime;

    /// <summary>A broker lacks its slave or a working disk.</summary>
    internal bool IsUnacknowledged => Attempts.Any(static attempt => attempt.IsUnacknowledged);

    public override string? Advice => AdviceOf(Attempts);

    public override bool MayBeStored => Attempts.Any(static attempt => attempt.MayBeStored);

    /// <remarks>True if a broker stores less safely than configured. Otherwise, the last attempt decides.</remarks>
    /// <inheritdoc/>
    public override bool IsTransient =>
        IsUnacknowledged
        || Attempts.Count == 0
        || Attempts[^1] is var last && (last.Code is not { } code || RefusedCodes.AreTransient(code, last.Reason));

    private static string Describe(string topic, IReadOnlyList<SendAttempt> attempts, bool ranOutOfTime, TimeSpan after)
    {
        var what = attempts.Any(static attempt => attempt.MayBeStored)
            ? $"no broker acknowledged the message for {topic}, and one may have stored it"
            : $"the message for {topic} was not stored";
        var (end, times) = (ranOutOfTime ? "out of time" : "given up", attempts.Sum(static attempt => attempt.Times));
        var head = string.Create(CultureInfo.InvariantCulture, $"{what} ({end} after {after.TotalMilliseconds:0} ms, attempts: {times})");
        var tried = attempts.Count == 0 ? "" : ": " + string.Join("; ", attempts);
        return AdviceOf(attempts) is { } advice ? $"{head}{tried}. Advice: {advice}" : head + tried;
    }

    private static string? AdviceOf(IReadOnlyList<SendAttempt> attempts) => attempts switch
    {
        [] => "increase SendTimeout, or send fewer messages concurrently",
        [.., { IsUnacknowledged: true }] when !attempts.Any(static attempt => attempt.MayBeStored) =>
            "send the message again later; check the broker's slave and disk",
        [.., { IsUnacknowledged: true }] =>
            "the message may be delivered or lost, so report a failure or send it again, and let consumers ignore duplicates; "
                + "check the broker's slave and disk",
        [.., var last] => ResponseAdvice.For(last.Code, last.Reason),
    };
}

/// <summary>
/// Thrown when the cluster doesn't support a requested feature, such as a delay, a priority, a filter or pop mode. The client refuses the
/// call so that the cluster doesn't silently ignore the feature.
/// </summary>
public sealed class RocketMQNotSupportedException(string problem, string alternative) : RocketMQException($"{problem}: {alternative}")
{
    /// <summary>True when an earlier attempt, at another broker, may have stored the message.</summary>
    internal bool IsStoredBefore { get; set; }

    public override string Advice => alternative;

    public override bool MayBeStored => IsStoredBefore;
}

/// <summary>Thrown when <see cref="RocketMQProducer.RequestAsync"/> gets no reply within its timeout.</summary>
public sealed class RocketMQRequestTimeoutException(string topic, string correlationId, TimeSpan timeout)
    : RocketMQException(
        string.Create(
            CultureInfo.InvariantCulture,
            $"the request {correlationId} to {topic} had no reply within {timeout.TotalMilliseconds:0} ms"
        )
    )
{
    /// <summary>The id that links the request to its reply.</summary>
    public string CorrelationId { get; } = correlationId;

    public override bool MayBeStored => true;

    public override bool IsTransient => true;

    public override string Advice => "check that a consumer of the topic replies, and that its replies go to brokers of the same cluster";
}

/// <summary>Thrown when a call needs a master broker and no name server knows one.</summary>
public sealed class RocketMQBrokerNotFoundException(string? brokerName)
    : RocketMQException(
        brokerName is null
            ? "no name server knows a broker with a master: check that brokers run and register"
            : $"no name server knows a master of {brokerName}: check that it runs and registers"
    )
{
    /// <summary>The broker group that has no master, or null if no group has one.</summary>
    public string? BrokerName { get; } = brokerName;

    /// <summary>What exactly the group lacks, where the caller knows it.</summary>
    internal (string Problem, string Advice)? Details { get; init; }

    public override string Message => Details?.Problem ?? base.Message;

    public override string? Advice => Details?.Advice;

    public override bool IsTransient => true;
}

/// <summary>
/// Thrown when an admin change failed on at least one node. The nodes in <see cref="Done"/> keep the change. Repeat the call after you have
/// fixed the cause.
/// </summary>
public sealed class RocketMQPartialChangeException(
    string change,
    IReadOnlyList<string> done,
    IReadOnlyList<(string Address, Exception Reason)> failed
)
    : RocketMQException(
        $"{change}: {string.Join("; ", failed.Select(static f => f.Reason.Message))}{(done.Count > 0 ? " (done on " + string.Join(", ", done) + ")" : "")}",
        failed[0].Reason
    )
{
    /// <summary>The nodes that made the change, as <c>ip:port</c>.</summary>
    public IReadOnlyList<string> Done { get; } = done;

    /// <summary>
    /// The address of each node that didn't confirm the change, with the reason. A broker group whose master isn't registered has its name
    /// in place of an address.
    /// </summary>
    public IReadOnlyList<(string Address, Exception Reason)> Failed { get; } = failed;

    public override string? Advice => (Failed[0].Reason as RocketMQException)?.Advice;

    public override bool IsTransient => Failed.All(static failure => Failures.IsTransient(failure.Reason));
}
