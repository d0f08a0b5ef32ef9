using RocketAspire.Client;
using RocketAspire.Console.Finding;
using RocketAspire.Console.Messages;
using RocketAspire.Operations;
using RocketAspire.Protocol.Messages;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Consoles;

namespace RocketAspire.Console.Tests;

/// <summary>A key or an id finds a message wherever it waits, and nothing that is gone.</summary>
public sealed class MessageIndexTests : IAsyncLifetime
{
    private const string Topic = MessagesData.Topic;

    private MessagesData _data = null!;
    private ConsoleServices _console = null!;

    private OperationContext Call => _console.Gateway.Context;

    public async ValueTask InitializeAsync()
    {
        _data = await MessagesData.StartAsync();
        _console = await ConsoleServices.StartAsync(_data.Cluster.NameServers);
    }

    public async ValueTask DisposeAsync()
    {
        await _console.DisposeAsync();
        await _data.DisposeAsync();
    }

    [Fact]
    public async Task A_delayed_message_is_found_with_its_due_time()
    {
        var byLevel = await _data.Producer.SendAsync(Message("by-level") with { DelayLevel = 18 }, Ct);
        var byTime = await _data.Producer.SendAsync(Message("by-time") with { DeliverAfter = TimeSpan.FromHours(2) }, Ct);

        foreach (var (key, id) in new[] { ("by-level", byLevel.MessageId), ("by-time", byTime.MessageId) })
        {
            var place = await MessagePlaces.ReadAsync(Call, await FindOnlyAsync(key, id));
            Assert.Equal(PlaceKind.Delayed, place.Kind);
            Assert.InRange(place.DueAt!.Value - DateTimeOffset.UtcNow, TimeSpan.FromMinutes(110), TimeSpan.FromMinutes(121));
        }

        var (ofOtherTopic, _) = await new KeyLookup(Call, "by-level", isId: false).FindAsync(await _data.Cluster.TopicAsync());
        Assert.Empty(ofOtherTopic);
    }

    [Fact]
    public async Task After_its_wait_a_message_is_found_once_and_its_old_record_leads_to_it()
    {
        var sent = await _data.Producer.SendAsync(Message("soon") with { DelayLevel = 1 }, Ct);
        await _data.Cluster.ReadAsync(Topic, 1);

        var found = await FindOnlyAsync("soon", sent.MessageId, Topic);

        var place = await PlaceOfAsync(sent.OffsetMessageId);
        Assert.Equal((PlaceKind.Delivered, found.Record.PhysicalOffset), (place.Kind, place.Copy?.PhysicalOffset));
    }

    [Fact]
    public async Task An_open_transaction_is_found_once_also_after_the_broker_has_given_it_up()
    {
        var open = await SendInTransactionAsync("undecided", TransactionState.Unknown);

        var half = await FindOnlyAsync("undecided", open.MessageId);
        Assert.True((await MessagePlaces.ReadAsync(Call, half)).IsWaiting);

        await Eventually.TrueAsync(
            "it is given up", async () => (await MessagePlaces.ReadAsync(Call, half)).Kind == PlaceKind.GivenUp, Eventually.LongestHold);
        await FindOnlyAsync("undecided", open.MessageId, TopicNames.TransCheckMaxTime);
    }

    [Fact]
    public async Task A_message_that_was_rolled_back_or_recalled_no_longer_waits()
    {
        var rolledBack = await SendInTransactionAsync("taken-back", TransactionState.Rollback);
        var recalled = await _data.Producer.SendAsync(Message("taken-back") with { DeliverAfter = TimeSpan.FromHours(2) }, Ct);
        await _data.Producer.RecallAsync(recalled, Ct);

        await Eventually.TrueAsync("the rollback", async () =>
            (await PlaceOfAsync(rolledBack.OffsetMessageId)).Kind == PlaceKind.RolledBack);
        await Eventually.TrueAsync("the recall", async () => (await PlaceOfAsync(recalled.OffsetMessageId)).Kind == PlaceKind.Recalled);

        Assert.Empty(await FindEverywhereAsync("taken-back"));
        Assert.Empty(await FindEverywhereAsync(recalled.MessageId));
    }

    [Fact]
    public async Task A_topic_that_was_created_again_has_none_of_its_former_messages()
    {
        // The sharding key puts all into one queue, in which the new message takes the offset of a former one.
        var message = Message("order-7") with { ShardingKey = "7" };
        var former = await _data.Producer.SendAsync(message, Ct);
        await _data.Producer.SendAsync(message, Ct);
        await _data.Cluster.Admin.Topics.DeleteAsync(Topic, Ct);
        await _data.Cluster.TopicAsync(topic: Topic);

        var sent = await _data.Producer.SendAsync(message, Ct);

        await FindOnlyAsync("order-7", sent.MessageId, Topic);
        Assert.Empty(await FindEverywhereAsync(former.MessageId));
        Assert.Equal(PlaceKind.Deleted, (await PlaceOfAsync(former.OffsetMessageId)).Kind);
    }

    [Fact]
    public async Task After_a_resend_each_row_of_a_key_tells_its_place()
    {
        await _data.BuryAsync("billing", 1);
        var letter = await _data.Cluster.Admin.Messages.ScanAsync(new() { Topic = TopicNames.Dlq("billing") }, Ct).SingleAsync(Ct);
        var id = new StoredMessage(letter).Id;
        Assert.False(await DeadLetterOps.WasLastResentAsync(Call, "billing", id));

        await DeadLetterOps.ResendAsync(Call, "billing", toTopic: false);

        await Eventually.TrueAsync("the copy", () => DeadLetterOps.WasLastResentAsync(Call, "billing", id));
        var places = (await FindEverywhereAsync("order-0")).Select(static record => new MessageRow(record).Place).Order();
        Assert.Equal([null, ("Dead letter of", "billing"), ("Resent to", "billing")], places);
    }

    [Theory]
    [InlineData(true, 0)]
    [InlineData(null, 1)]
    public async Task A_resend_of_all_letters_passes_over_those_that_its_caller_knows(bool? wasResent, int stillOpen)
    {
        await _data.BuryAsync("billing", 1);

        var (resent, _) = await DeadLetterOps.ResendAsync(Call, "billing", toTopic: false, wasResent: _ => wasResent);

        Assert.Equal(0, resent);
        Assert.Equal(stillOpen, await DeadLetterOps.PreviewAsync(Call, "billing", toTopic: false));
    }

    [Fact]
    public async Task The_message_of_a_transaction_is_not_resent_without_its_commit()
    {
        var sent = await SendInTransactionAsync("order-7", TransactionState.Rollback);
        var half = await _data.Cluster.Admin.Messages.GetByIdAsync(sent.OffsetMessageId, Ct);

        var refusal = await Assert.ThrowsAsync<OperationException>(() => MessageOps.ResendAsync(Call, new(half!), group: null));

        Assert.Equal(Refusals.NotCommitted, refusal.Refusal);
    }

    [Fact]
    public async Task The_list_of_delayed_messages_names_a_group_without_a_master()
    {
        var reader = new WaitingMessageReader(_console.Gateway, _console.Poller, TimeProvider.System);
        Assert.Empty(reader.Skipped(WaitingKind.Delayed));

        await _data.Cluster.StopBrokerAsync("broker-b");

        await Eventually.TrueAsync("broker-b is named", () => reader.Skipped(WaitingKind.Delayed).SequenceEqual(["broker-b"]));
    }

    private static RocketMQMessage Message(string key) => new(Topic, "x"u8.ToArray()) { Keys = [key] };

    private async Task<SendResult> SendInTransactionAsync(string key, TransactionState state) =>
        (await _data.Producer.SendInTransactionAsync(Message(key), (_, _) => new(state), Ct)).Send;

    private async Task<MessagePlace> PlaceOfAsync(string offsetId)
    {
        var record = await _data.Cluster.Admin.Messages.GetByIdAsync(offsetId, Ct);
        return await MessagePlaces.ReadAsync(Call, new(record!));
    }

    private async Task<List<MessageRecord>> FindEverywhereAsync(string text) =>
        await new AllTopicsSearch(Call, text, static _ => { }, static () => { }).FindAsync(Ct).ToListAsync(Ct);

    /// <summary>Checks that key and id find one record, in the message's topic and in all topics.</summary>
    /// <param name="storedIn">Null: an internal topic.</param>
    private async Task<StoredMessage> FindOnlyAsync(string key, string id, string? storedIn = null)
    {
        bool IsExpected(MessageRecord one) => storedIn is null ? TopicNames.IsSystem(one.Topic) : one.Topic == storedIn;
        await Eventually.TrueAsync($"the index has {key}", async () =>
            (await FindEverywhereAsync(key)).Exists(one => IsExpected(one) && new StoredMessage(one).Id == id));
        var (byKey, _) = await new KeyLookup(Call, key, isId: false).FindAsync(Topic);
        var (byId, _) = await new MessageLookup(_console.Gateway, _console.Poller).FindAsync(Topic, id, Ct);
        IReadOnlyList<MessageRecord>[] results = [byKey, byId, await FindEverywhereAsync(key), await FindEverywhereAsync(id)];
        Assert.All(results, found => Assert.Equal(id, new StoredMessage(Assert.Single(found)).Id));
        return new(byKey[0]);
    }
}
