using RocketAspire.Tool.Tests.Laws;

namespace RocketAspire.Tool.Long.Tests;

/// <summary>The laws of the component tests, with further seeds.</summary>
public sealed class SeedTests(TwoClusters clusters) : IClassFixture<TwoClusters>
{
    /// <summary>A few seeds, or as many as TOOL_SEEDS names.</summary>
    public static TheoryData<int> Seeds =>
        [.. Enumerable.Range(2, int.TryParse(Environment.GetEnvironmentVariable("TOOL_SEEDS"), out var count) ? count : 3)];

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task Moved_messages_arrive_once_and_in_order(int seed)
    {
        var laws = new MoveLaws(clusters);
        await laws.An_interrupted_copy_of_a_grown_topic_delivers_each_chosen_message_once_and_each_key_in_order(seed);
        await laws.An_interrupted_import_continues_with_a_new_export_of_a_source_that_grows(seed);
        await laws.Single_interrupted_and_repeated_resends_deliver_each_dead_letter_once(seed);
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task Exports_differences_and_previews_are_complete(int seed)
    {
        var laws = new DeclarationLaws(clusters);
        await laws.An_export_gives_another_cluster_the_same_settings_or_names_them(seed);
        await laws.Diff_sees_each_change_to_what_an_export_describes(seed);
        await laws.A_preview_names_all_that_prune_destroys_and_other_prefixes_and_clusters_stay(seed);
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task No_file_ends_the_process(int seed)
    {
        var readers = new ReaderFuzzTests { Rounds = 400 };
        readers.No_topics_file_ends_the_process(seed);
        await readers.No_message_file_ends_the_process(seed);
    }
}
