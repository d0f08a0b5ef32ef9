using RocketAspire.Platform.Windows;
using RocketAspire.Store.Devices;
using RocketAspire.Store.Queues;
using RocketAspire.TestSupport;
using static RocketAspire.Store.Tests.StoreTesting;

namespace RocketAspire.Store.Tests;

/// <summary>Every valid topic has queues of its own, whatever names the file system allows.</summary>
public sealed class TopicFolderTests : TemporaryFolderCase
{
    private readonly CaseBlindDevice _device = new(new FileSystemDevice());

    [Theory]
    [InlineData("Orders", "orders")]
    [InlineData("orders", "ORDERS")]
    [InlineData("a|b", "%RETRY%a|b")]
    [InlineData("NUL", "com1")]
    public async Task Two_topics_keep_their_messages_through_restarts_and_a_deletion(string first, string second)
    {
        await using (var store = await OpenStoreAsync())
        {
            await SendAsync(store, first, "1", "2");
            await SendAsync(store, second, "a");
        }

        await using (var store = await OpenStoreAsync())
        {
            await SendAsync(store, second, "b", "c");
            Assert.Equal(["1", "2"], store.Bodies(first));
            Assert.True(await TopicDeletionTests.DeleteAsync(store, first));
            // A topic that has no folder must not take another one's with it.
            Assert.True(await TopicDeletionTests.DeleteAsync(store, first));
            await SendAsync(store, first, "again");
        }

        await using var last = await OpenStoreAsync();
        Assert.Equal(["again"], last.Bodies(first));
        Assert.Equal(["a", "b", "c"], last.Bodies(second));
    }

    [Fact]
    public async Task Deleting_a_topic_without_messages_leaves_the_one_of_another_case()
    {
        await using var store = await OpenStoreAsync();
        await SendAsync(store, "Orders", "1");
        Assert.True(await TopicDeletionTests.DeleteAsync(store, "orders"));
        Assert.Equal(["Orders"], Folders());
    }

    [Fact]
    public async Task Only_the_second_spelling_has_an_escaped_folder()
    {
        await using var store = await OpenStoreAsync();
        await SendAsync(store, "orders", "1");
        await SendAsync(store, "Orders", "1");
        Assert.Equal(["=^orders", "orders"], Folders());
    }

    [Fact]
    public async Task A_plain_folder_beside_the_escaped_one_costs_no_message()
    {
        await using (var store = await OpenStoreAsync())
        {
            await SendAsync(store, "orders", "a");
            await SendAsync(store, "Orders", "1", "2");
            Assert.True(await TopicDeletionTests.DeleteAsync(store, "orders"));
        }

        Directory.CreateDirectory(Folder["consumequeue/Orders/0"]);
        await using var again = await OpenStoreAsync();
        Assert.Equal(["1", "2"], again.Bodies("Orders"));
    }

    [Theory]
    [InlineData("Orders")]
    [InlineData("%RETRY%a|b+c")]
    [InlineData("=^!订单. ")]
    public void An_escaped_name_is_allowed_on_Windows_and_tells_its_topic(string topic)
    {
        var name = TopicFolders.Escape(topic);
        Assert.True(WindowsNames.IsAllowed(name));
        Assert.Equal(topic, TopicFolders.Unescape(name));
    }

    [Theory]
    [InlineData("Orders")]
    [InlineData("=")]
    [InlineData("=Orders")]
    [InlineData("=a^")]
    [InlineData("==002f")]
    public void Other_names_are_taken_as_they_are(string name) => Assert.Null(TopicFolders.Unescape(name));

    [Fact]
    public void The_longest_topic_fits_a_file_name() => Assert.Equal(255, TopicFolders.Escape(new string('A', 127)).Length);

    private static async Task SendAsync(MessageStore store, string topic, params string[] bodies)
    {
        foreach (var body in bodies) await store.SeesAsync((await store.StoreAsync(Message(body, topic))).QueueOffset + 1, topic);
    }

    private Task<MessageStore> OpenStoreAsync() => OpenAsync(_device, Options with { RootDirectory = Folder.Path });

    private IEnumerable<string> Folders() =>
        _device.List(Folder["consumequeue"]).Select(static entry => entry.Name).Order(StringComparer.Ordinal);
}
