using RocketAspire.Broker.Settings;
using RocketAspire.Client;
using RocketAspire.Store;
using RocketAspire.TestSupport;

namespace RocketAspire.Broker.Tests;

/// <summary>
/// A power failure or a bad disk leaves a state file cut, zeroed or missing: the broker goes on with its copy, or says what it lacks.
/// </summary>
public sealed class StateFileDamageTests : TemporaryFolderCase
{
    public static TheoryData<string, bool> Files => new()
    {
        { "config/topics.json", false },
        { "config/subscriptionGroup.json", false },
        { "config/consumerOffset.json", true },
        { "config/auth/users.json", false },
        { "config/replication.json", false },
    };

    [Theory]
    [MemberData(nameof(Files))]
    public async Task Damage_at_any_place_leaves_the_copy(string name, bool isProgress)
    {
        await LiveAsync(Folder);
        var path = Folder[Path.Combine("store", name)];
        var (whole, copy) = (File.ReadAllBytes(path), File.ReadAllBytes(path + ".bak"));
        foreach (var damaged in Damages(whole))
        {
            File.WriteAllBytes(path + ".bak", copy);
            if (damaged is null) File.Delete(path);
            else File.WriteAllBytes(path, damaged);
            var log = new CollectedLogs();
            await using var broker = await TestBroker.StartAsync(WithUsers, Folder, loggerFactory: log);
            Assert.Equal(3, broker.Node.Tables.Groups.Peek("consumers")!.RetryMaxTimes);
            Assert.True(
                broker.Node.Tables.ConsumerOffsets.Query("consumers", "orders", 0) > 0,
                $"{name}: progress is gone, isProgress {isProgress}");
            if (damaged is not null) Assert.True(log.Contains(path + ".bak is used"), $"the log doesn't name the copy:\n{log}");
        }
    }

    [Theory]
    [MemberData(nameof(Files))]
    public async Task Without_an_intact_copy_only_progress_may_be_lost(string name, bool isProgress)
    {
        await LiveAsync(Folder);
        var path = Folder[Path.Combine("store", name)];
        var whole = File.ReadAllBytes(path);
        foreach (var damaged in Damages(whole).OfType<byte[]>())
        {
            File.WriteAllBytes(path, damaged);
            File.WriteAllBytes(path + ".bak", damaged);
            var log = new CollectedLogs();
            if (isProgress)
            {
                await using var broker = await TestBroker.StartAsync(WithUsers, Folder, loggerFactory: log);
                Assert.True(log.Contains("Lost is the progress of "), $"the log doesn't say what is lost:\n{log}");
                if (damaged.Length == whole.Length - 1) Assert.True(log.Contains("orders@consumers"), log.ToString());
            }
            else
            {
                var e = await Assert.ThrowsAsync<StoreException>(() => TestBroker.StartAsync(WithUsers, Folder, loggerFactory: log));
                Assert.Contains(Path.GetFileName(name) + " can't be read", e.Message, StringComparison.Ordinal);
                Assert.Equal(damaged, File.ReadAllBytes(path));
            }
        }
    }

    private static BrokerOptions WithUsers(BrokerOptions options) =>
        options with
        {
            Auth = new AuthOptions
            {
                Authorization = false,
                Authentication = false,
                FirstUsers = [new AclCredentials("admin", "a secret")]
            }
        };

    /// <summary>Writes each file twice, so that it has a copy.</summary>
    private static async Task LiveAsync(TemporaryFolder folder)
    {
        for (var i = 1; i <= 3; i++)
        {
            await using var broker = await TestBroker.StartAsync(WithUsers, folder);
            await broker.SentAsync("orders", "x");
            await broker.CommitAsync("consumers", "orders", 0, i);
            await broker.PutGroupAsync(new() { GroupName = "consumers", RetryMaxTimes = 3 });
            await broker.CreateTopicAsync($"topic-{i}");
        }
    }

    /// <summary>Gone (null), cut and zeroed. <see cref="TableFileDamageTests"/> damages each byte of the tables.</summary>
    private static IEnumerable<byte[]?> Damages(byte[] whole)
    {
        yield return null;
        yield return [];
        yield return whole[..^1];
        var zeroed = whole.ToArray();
        zeroed.AsSpan(whole.Length / 2, Math.Max(1, whole.Length / 4)).Clear();
        yield return zeroed;
    }
}
