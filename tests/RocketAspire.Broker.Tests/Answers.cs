using RocketAspire.Client;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Broker.Tests;

internal static class Answers
{
    public static (int Code, string? Remark) Outcome(this RemotingCommand response) => (response.Code, response.Remark);

    public static async Task<(int Code, string? Remark)> OutcomeAsync(this Task<RemotingCommand> request) => (await request).Outcome();

    /// <summary>Fails unless the answer is a success without a remark.</summary>
    public static async Task<RemotingCommand> SucceedsAsync(this Task<RemotingCommand> request)
    {
        var response = await request;
        Assert.Equal((ResponseCode.Success, null), response.Outcome());
        return response;
    }

    public static T Header<T>(this RemotingCommand command)
        where T : class, IRequestHeader<T>
    {
        Assert.True(RequestHeader.TryRead<T>(command.ExtFields, out var header, out var problem), problem);
        return header;
    }
}
