using RocketAspire.Client;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Testing;

/// <summary>
/// Makes selected requests to one broker fail. The rules survive a restart of the broker. If several match a request, the oldest applies.
/// </summary>
public sealed class RocketMQTestRequests
{
    private const string QueueIdOfV2 = "e";
    private const string SysFlagOfV2 = "f";

    internal static readonly int[] Sends = [RequestCode.SendMessage, RequestCode.SendMessageV2, RequestCode.SendBatchMessage];

    // RocketAspire.Client has a topic made by a message to a queue that no topic has; that is no message of the test's.
    private static readonly string NoQueue = int.MaxValue.ToString(System.Globalization.CultureInfo.InvariantCulture);

    // With such a record, the client asks whether a broker acknowledges again.
    private static readonly string RolledBack = $"{MessageSysFlag.TransactionRollback}";

    private readonly Lock _gate = new();
    private readonly List<Rule> _rules = [];

    internal RocketMQTestRequests()
    {
    }

    /// <summary>Makes the broker answer requests with an error instead of processing them.</summary>
    /// <param name="responseCode">A <see cref="ResponseCode"/> value, such as <see cref="ResponseCode.SystemBusy"/>.</param>
    /// <param name="times">How many requests to reject. The default, null, rejects all until <see cref="Heal"/>.</param>
    /// <param name="requestCodes">The <see cref="RequestCode"/> values of the affected requests. The default is all sends.</param>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="times"/> is less than 1.</exception>
    public void Refuse(int responseCode, int? times = null, params ReadOnlySpan<int> requestCodes) =>
        Add(responseCode, times, requestCodes);

    /// <summary>
    /// Makes the broker process requests but close the connection instead of responding. The client can't know whether its message was
    /// stored.
    /// </summary>
    /// <param name="times">How many responses to drop. The default is 1, and null drops all until <see cref="Heal"/>.</param>
    /// <param name="requestCodes">The <see cref="RequestCode"/> values of the affected requests. The default is all sends.</param>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="times"/> is less than 1.</exception>
    public void DropAnswers(int? times = 1, params ReadOnlySpan<int> requestCodes) => Add(null, times, requestCodes);

    /// <summary>Removes all rules, so the broker processes and answers every request again.</summary>
    public void Heal()
    {
        lock (_gate) _rules.Clear();
    }

    internal static bool IsProbe(RemotingCommand request) =>
        request.Code == RequestCode.SendMessageV2
        && (request.ExtFields[QueueIdOfV2] == NoQueue || request.ExtFields[SysFlagOfV2] == RolledBack);

    /// <summary>The broker's processors work behind these rules.</summary>
    internal IRequestProcessor Wrap(IRequestProcessor inner) => new Processor(inner.Code, async (connection, request, token) =>
    {
        var rule = Take(request);
        if (rule is { ResponseCode: { } code }) return request.CreateResponse(code, "the test has this broker refuse the request");
        var response = await inner.ProcessAsync(connection, request, token).ConfigureAwait(false);
        if (rule is null) return response;
        connection.Close();
        return null;
    });

    private void Add(int? responseCode, int? times, ReadOnlySpan<int> requestCodes)
    {
        if (times is { } number) ArgumentOutOfRangeException.ThrowIfLessThan(number, 1, nameof(times));
        lock (_gate) _rules.Add(new Rule(responseCode, requestCodes.IsEmpty ? Sends : requestCodes.ToArray()) { Left = times });
    }

    /// <summary>The oldest rule for such a request, counted down; null when there is none.</summary>
    private Rule? Take(RemotingCommand request)
    {
        lock (_gate)
        {
            if (_rules.Count == 0 || IsProbe(request)) return null;
            var rule = _rules.Find(rule => rule.RequestCodes.Contains(request.Code));
            if (rule?.Left is { } left && (rule.Left = left - 1) == 0) _rules.Remove(rule);
            return rule;
        }
    }

    private sealed record Rule(int? ResponseCode, int[] RequestCodes)
    {
        public int? Left { get; set; }
    }
}
