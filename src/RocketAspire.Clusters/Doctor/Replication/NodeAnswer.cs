using RocketAspire.Client;

namespace RocketAspire.Clusters.Doctor.Replication;

/// <summary>What a node has told, or why it hasn't. A check concludes nothing from a missing answer.</summary>
/// <param name="WhyNot">Null when the node has answered.</param>
internal readonly record struct NodeAnswer<T>(T? Value, string? WhyNot)
    where T : class;

internal static class NodeAnswer
{
    public static async Task<NodeAnswer<T>> OfAsync<T>(Task<T> question)
        where T : class
    {
        try
        {
            return new(await question.ConfigureAwait(false), null);
        }
        catch (Exception e) when (IsMissing(e))
        {
            return new(null, e.Message);
        }
    }

    /// <summary>Whether the node was silent, has refused the request, or has sent what can't be read.</summary>
    public static bool IsMissing(Exception failure) =>
        failure is RemotingConnectException or RemotingSendException or RemotingTimeoutException or RocketMQException or FormatException;
}
