using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Requests;

/// <summary>
/// As a tag of a connection, it sends the answers to the connection's held pulls and pops. These don't pass the processor that a test
/// has put in front.
/// </summary>
internal interface IHeldAnswerSender
{
    void Send(RemotingCommand request, RemotingCommand response);
}

internal static class HeldAnswers
{
    public static void Send(RemotingConnection connection, RemotingCommand request, RemotingCommand response)
    {
        if (connection.GetTag<IHeldAnswerSender>() is { } sender) sender.Send(request, response);
        else connection.Respond(request, response);
    }
}
