using RocketAspire.Client;

namespace RocketAspire.TestSupport.Load;

/// <summary>What a client meets while a node is dead, silent or not ready.</summary>
public static class NodeTrouble
{
    public static bool Is(Exception e) =>
        e is RocketMQException or RemotingConnectException or RemotingSendException or RemotingTimeoutException;
}
