using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.Client.Consuming;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

public sealed class OffsetFileTests : TemporaryFolderCase
{
    private static readonly MessageQueue Queue = new("T", "broker-a", 0);

    [Fact]
    public async Task A_cut_file_gives_way_to_its_copy()
    {
        var path = Folder["offsets.json"];
        await KeepAsync(path, 5);
        await KeepAsync(path, 9);
        var whole = File.ReadAllBytes(path);
        for (var length = 0; length < whole.Length; length++)
        {
            File.WriteAllBytes(path, whole[..length]);
            Assert.Equal(5, new LocalOffsetStore(path, NullLogger.Instance).Noted(Queue));
        }
    }

    [Fact]
    public async Task A_consumer_starts_anew_when_the_copy_is_damaged_too()
    {
        var path = Folder["offsets.json"];
        File.WriteAllText(path, "{\"offsetTable\":{");
        File.WriteAllText(path + ".bak", "");
        Assert.Equal(-1, new LocalOffsetStore(path, NullLogger.Instance).Noted(Queue));
        await KeepAsync(path, 7);
        Assert.Equal(7, new LocalOffsetStore(path, NullLogger.Instance).Noted(Queue));
    }

    private static async Task KeepAsync(string path, long offset)
    {
        var store = new LocalOffsetStore(path, NullLogger.Instance);
        store.Note(Queue, offset);
        await store.PersistAsync([Queue], Ct);
    }
}
