using RocketAspire.EarlierReleases.Tests.Published;
using RocketAspire.EarlierReleases.Tests.Stores;

namespace RocketAspire.EarlierReleases.Long.Tests;

/// <summary>The component tests, with the releases between the oldest and the newest.</summary>
public sealed class FurtherReleasesTests
{
    public static TheoryData<string> Consoles => [.. After(Releases.First)];

    public static TheoryData<string> Outboxes => [.. After(Releases.Fourth)];

    public static TheoryData<string, string> Folders =>
        [.. After(Releases.Third).SelectMany(static release => PublishedFolderTests.Kinds.Select(kind => (release, kind)))];

    [Theory]
    [MemberData(nameof(Consoles))]
    public async Task People_sign_in_with_the_lines_that_the_release_made(string release)
    {
        using var console = new ConsoleDataTests();
        await console.People_sign_in_with_the_lines_that_the_release_made(release);
    }

    [Theory]
    [MemberData(nameof(Outboxes))]
    public async Task The_outbox_needs_no_migration_and_sends_its_message(string release)
    {
        using OutboxDatabaseTests tables = new(), relay = new();
        await tables.The_tables_need_no_migration(release);
        await relay.The_relay_sends_the_message_that_the_release_saved(release);
    }

    [Theory]
    [MemberData(nameof(Folders))]
    public async Task Publishing_keeps_nodes_and_secrets(string release, string kind)
    {
        using PublishedFolderTests released = new(), empty = new();
        await released.Publishing_over_the_released_folder_keeps_nodes_and_secrets(release, kind);
        await empty.Publishing_into_an_empty_folder_gives_the_same_nodes_and_secrets(release, kind);
    }

    private static IEnumerable<string> After(string oldest) => Releases.All.SkipWhile(release => release != oldest).Skip(1).SkipLast(1);
}
