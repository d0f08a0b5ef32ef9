using System.Collections.Concurrent;
using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.Faults;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Tests.Raft;

public sealed class GroupTransactionTests
{
    [Fact]
    public async Task A_producer_that_answers_at_once_is_asked_about_what_a_majority_has()
    {
        await using var group = await TestGroup.StartAsync(change: static o =>
            o with
            {
                TransactionTimeOut = TimeSpan.FromMilliseconds(50),
                TransactionCheckInterval = TimeSpan.FromMilliseconds(40),
            }
        );
        var leader = await group.LedAsync();
        // For each question: whether an answer would find the half message.
        var found = new ConcurrentQueue<bool>();
        var producer = Processor.Of(RequestCode.CheckTransactionState, question =>
        {
            var offset = question.Header<CheckTransactionStateRequestHeader>().CommitLogOffset;
            found.Enqueue(leader.Broker!.Store.ReadRecord(offset) is not null);
            return null;
        });
        await using var client = new RemotingClient(new RemotingClientOptions(), NullLoggerFactory.Instance, [producer]);
        var heartbeat = RemotingCommand.CreateRequest(
            RequestCode.HeartBeat,
            null,
            new HeartbeatData { ClientId = "p1", Producers = ["producers"] }.Encode()
        );
        Assert.Equal(0, (await client.InvokeAsync(leader.Address, heartbeat, TestBroker.Long, Ct)).Code);

        // Far slower than an answer takes.
        leader.Network.Change(FaultyNetwork.AllPeers, static faults => faults with { DelayMs = 100 });
        var half = TestBroker.Header(
            "T",
            properties: TestBroker.Properties(("TRAN_MSG", "true"), ("PGROUP", "producers"), ("UNIQ_KEY", "u"))
        ) with
        {
            SysFlag = MessageSysFlag.TransactionPrepared,
            BornTimestamp = MessageClock.OfTest.NowMs,
        };
        var request = RemotingCommand.CreateRequest(RequestCode.SendMessageV2, half.ToExtFieldsV2(), "a"u8.ToArray());
        Assert.Equal(0, (await client.InvokeAsync(leader.Address, request, TestBroker.Long, Ct)).Code);
        await group.AdvanceAsync(ms: 50);
        await group.TrueAsync("the producer to be asked", () => Task.FromResult(!found.IsEmpty));
        Assert.All(found, Assert.True);
    }
}
