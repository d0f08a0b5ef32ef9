using System.Text;
using RocketAspire.Client.Tests.Scripted;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests.Popping;

/// <summary>Stands between a client and the only broker of an embedded cluster, so that a test can change or delay what passes.</summary>
internal static class BrokerRelay
{
    /// <summary>Returns the address of a name server whose routes lead to the relay. Both end with the cluster.</summary>
    /// <param name="script">Gets each request for the broker, and the work that forwards it.</param>
    public static async Task<string> RelayAsync(
        this EmbeddedCluster cluster, Func<RemotingCommand, Func<Task<RemotingCommand>>, Task<RemotingCommand>> script)
    {
        var relay = await ServeAsync(cluster, request => script(request, () => ForwardAsync(cluster, cluster.Address(), request)));
        return await ServeAsync(cluster, async request =>
        {
            var answer = await ForwardAsync(cluster, cluster.NameServers, request);
            var body = Encoding.UTF8.GetString(answer.Body.Span).Replace(cluster.Address(), relay, StringComparison.Ordinal);
            return request.CreateResponse(answer.Code, answer.Remark, body: Encoding.UTF8.GetBytes(body));
        });
    }

    private static async Task<string> ServeAsync(EmbeddedCluster cluster, Func<RemotingCommand, Task<RemotingCommand>> answer)
    {
        var codes = typeof(RequestCode).GetFields().Select(static field => field.GetValue(null)).OfType<int>().Distinct();
        var server = await ScriptedCluster.ServeAsync(codes, async (_, request, _) => await answer(request));
        return cluster.Own(server).BoundEndpoints[0].ToString();
    }

    private static async Task<RemotingCommand> ForwardAsync(EmbeddedCluster cluster, string address, RemotingCommand request)
    {
        var copy = new RemotingCommand { Code = request.Code, ExtFields = request.ExtFields, Body = request.Body };
        var answer = await cluster.Connection.AskAsync(address, copy, CancellationToken.None, Eventually.Limit);
        var response = request.CreateResponse(answer.Code, answer.Remark, body: answer.Body);
        foreach (var (name, value) in answer.ExtFields) response.ExtFields[name] = value;
        return response;
    }
}
