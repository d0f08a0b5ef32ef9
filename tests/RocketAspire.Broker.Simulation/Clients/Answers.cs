using RocketAspire.Broker.Simulation.Model;
using RocketAspire.Client;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Broker.Simulation.Clients;

internal static class Answers
{
    public static string Text(RemotingCommand? answer) =>
        answer is null ? "no answer" : answer.Code == ResponseCode.Success ? "OK" : $"{answer.Code} {answer.Remark}";

    public static T Header<T>(RemotingCommand answer)
        where T : class, IRequestHeader<T> =>
        RequestHeader.TryRead<T>(answer.ExtFields, out var header, out var problem)
            ? header
            : throw new ViolationException(Rule.NothingWrong, $"an answer can't be read: {problem}");
}
