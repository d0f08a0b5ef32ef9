using System.Net;
using System.Text;
using RocketAspire.Client;
using RocketAspire.Operations.Pops;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Hosting.Tests.Messages;

public sealed class OpenPopsTests
{
    private readonly OpenPops _pops = new(static (group, topic) => group == "parcels" && topic == "Orders");

    [Fact]
    public void A_popped_message_is_open_until_it_is_acknowledged_or_retried()
    {
        const string CheckPoint = """ "pt":5,"so":10,"n":5,"bm":1,"d":[0,2,4,6,8] """;
        Assert.Equal(4, Add("ck", CheckPoint));
        Assert.Equal(3, Add("ack", """ "pt":5,"so":10,"ao":12 """));
        Assert.Equal(1, Add("bAck", """ "pt":5,"so":10,"aol":[14,16] """));
        Assert.Equal(1, Add("ck", CheckPoint));
        Assert.Equal(0, Add("ck", CheckPoint, isSettled: true));
    }

    [Fact]
    public void The_acknowledgement_of_an_earlier_pop_or_another_group_finishes_nothing()
    {
        Assert.Equal(1, Add("ck", """ "pt":9,"so":10,"n":1 """));
        Assert.Equal(1, Add("ack", """ "pt":5,"so":10,"ao":10 """));
        Assert.Equal(1, Add("ack", """ "pt":9,"so":10,"ao":10 """, group: "audit"));
    }

    private int Add(string tag, string fields, bool isSettled = false, string group = "parcels")
    {
        var record = new MessageRecord
        {
            Topic = TopicNames.Timer,
            Body = Encoding.UTF8.GetBytes($$"""{"c":"{{group}}","t":"Orders","q":1,{{fields}}}"""),
            Properties = Encoding.UTF8.GetBytes($"TAGS\u0001{tag}\u0002"),
            BornHost = new(IPAddress.Loopback, 0),
            StoreHost = new(IPAddress.Loopback, 0),
        };
        _pops.Add(record, isSettled);
        return _pops.Count;
    }
}
