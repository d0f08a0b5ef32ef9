using System.Text;
using RocketAspire.Client;
using RocketAspire.Clusters.Declarations;
using RocketAspire.Clusters.Topology;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Clusters.Tests.Declarations;

public sealed class DeclarationChangesTests
{
    [Fact]
    public async Task Declarations_reach_the_new_leader_after_an_election()
    {
        await using var stubs = new StubCluster();
        string? stored = null;
        var former = await ServeBrokerAsync(static request => request.CreateResponse(ResponseCode.SystemError, SlaveRemarks.Refused));
        var leader = await ServeBrokerAsync(request =>
        {
            stored = Encoding.UTF8.GetString(request.Body.Span);
            return request.CreateResponse(ResponseCode.Success);
        });
        Queue<BrokerData> views = new([Group(0, former), Group(1, former), Group(0, leader)]);
        var nameServer = await stubs.ServeAsync((RequestCode.GetBrokerClusterInfo, ListBrokers));

        await DeclarationChanges.ApplyAsync(
            stubs.Connect(nameServer), BrokerAbilities.OfEngine, new(null, [new("billing")], null), static _ => { },
            Ct);

        Assert.Contains("billing", stored, StringComparison.Ordinal);

        RemotingCommand ListBrokers(RemotingCommand request)
        {
            var info = new ClusterInfo();
            info.BrokerAddrTable["broker-a"] = views.Count > 1 ? views.Dequeue() : views.Peek();
            return request.CreateResponse(ResponseCode.Success, body: info.Encode(quoteKeys: true));
        }

        RemotingCommand ListGroups(RemotingCommand request) =>
            Answer(request, stored is null ? "{}" : "{\"subscriptionGroupTable\":{\"billing\":" + stored + "}}");

        Task<string> ServeBrokerAsync(Func<RemotingCommand, RemotingCommand?> write) => stubs.ServeAsync(
            (RequestCode.GetAllTopicConfig, static request => Answer(request, "{}")),
            (RequestCode.GetAllSubscriptiongroupConfig, ListGroups),
            (RequestCode.UpdateAndCreateSubscriptiongroup, write));
    }

    private static BrokerData Group(long id, string address) => new() { BrokerName = "broker-a", BrokerAddrs = new() { [id] = address } };

    private static RemotingCommand Answer(RemotingCommand request, string body) =>
        request.CreateResponse(ResponseCode.Success, body: Encoding.UTF8.GetBytes(body));
}
