using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.Console.Cluster;
using RocketAspire.TestSupport;

namespace RocketAspire.Console.Tests;

/// <summary>The history of the charts and its file.</summary>
public sealed class HistoryTests : TemporaryFolderCase
{
    private static readonly DateTimeOffset Start = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    [Fact]
    public void Each_period_holds_means_of_its_own_slots_and_a_limited_number_of_them()
    {
        var history = new RateHistory();
        for (var second = 0; second < 3 * 3600; second += 2) history.Add("a", Start.AddSeconds(second), second < 3600 ? 10 : 20);

        var close = history.Get("a");
        Assert.InRange(close.Count, 355, 360);
        Assert.All(close, static point => Assert.Equal(20, point.Value));
        var day = history.Get("a", HistorySpan.Day);
        Assert.Equal(180, day.Count);
        Assert.Equal((10, 20), (day[0].Value, day[^1].Value));
        Assert.Equal(12, history.Get("a", HistorySpan.TwoWeeks).Count);
        history.Add("a", Start, 1000);
        Assert.DoesNotContain(history.Get("a", HistorySpan.Day), static point => point.Value > 20);
    }

    [Fact]
    public void A_time_without_measurements_is_a_gap_and_not_a_zero()
    {
        var history = new RateHistory();
        history.Add("a", Start, 1);
        history.Add("a", Start.AddMinutes(10), 3);
        history.Add("a", Start.AddMinutes(11), double.NaN);

        Assert.Equal([1, 3, 0], history.Get("a").Select(static point => point.Value));
        Assert.Equal(
            [Start, Start.AddMinutes(10), Start.AddMinutes(11)],
            history.Get("a", HistorySpan.Day).Select(static point => point.At)
        );
        history.Add("a", Start.AddDays(100), 5);
        Assert.Equal([5], history.Get("a", HistorySpan.TwoWeeks).Select(static point => point.Value));
    }

    [Fact]
    public void A_full_history_keeps_the_largest_values_of_each_chart_a_past_incident_and_each_broker()
    {
        var history = new RateHistory();
        history.Add("backlog/past", Start, 90_000);
        history.Add("in/broker-a", Start, 0);
        for (var poll = 1; poll <= 2; poll++)
        {
            var at = Start.AddSeconds(6 * poll);
            history.Add("backlog/past", at, 0);
            for (var i = 1; i <= 1000; i++) history.Add($"backlog/{i}", at, i);
            history.Add("topic/slow", at, 0.1);
            history.Add("in/broker-b", at, 0);
        }

        string[] kept = ["backlog/past", "backlog/1000", "backlog/993", "topic/slow", "in/broker-a", "in/broker-b"];
        Assert.All(kept, series => Assert.True(history.Get(series).Count > 0, series));
        Assert.Equal(90_000, history.Get("backlog/past")[0].Value);
        Assert.Equal(RateHistory.MaxSeries, history.Names("").Count);
    }

    [Theory]
    [InlineData(0, 0, 500, true, true)]
    [InlineData(0, 7, 500, false, true)]
    [InlineData(2, 0, 500, false, false)]
    [InlineData(0, 0, 1500, false, false)]
    public void The_counts_of_a_day_are_partial_after_a_restart(int days, int atMidnight, int firstMessageAt, bool today, bool yesterday)
    {
        var runtime = new Dictionary<string, string>
        {
            ["bootTimestamp"] = "1000",
            ["runtime"] = $"[ {days} days, 1 hours, 0 minutes, 0 seconds ]",
            ["msgPutTotalTodayMorning"] = $"{atMidnight}",
            ["commitLogMinOffset"] = "0",
            ["earliestMessageTimeStamp"] = $"{firstMessageAt}",
        };
        BrokerState node = new() { Cluster = "c", Group = "broker-a", Id = 0, Address = "127.0.0.1:10911", Runtime = runtime };

        Assert.Equal((today, yesterday), (node.IsTodayPartial, node.IsYesterdayPartial));
    }

    [Fact]
    public void The_number_of_series_is_limited_and_a_new_one_replaces_an_inactive_one()
    {
        var history = new RateHistory();
        for (var i = 0; i < RateHistory.MaxSeries + 10; i++) history.Add($"many/{i}", Start, 1);
        Assert.Equal(RateHistory.MaxSeries, history.Names("many/").Count);

        history.Add("new", Start.AddHours(1), 1);
        Assert.True(history.Has("new"));
        Assert.Equal(RateHistory.MaxSeries - 1, history.Names("many/").Count);
        history.DropOlderThan(Start.AddMinutes(1));
        Assert.Empty(history.Names("many/"));
    }

    [Fact]
    public void History_continues_after_a_restart()
    {
        var (before, first) = Keep(Folder);
        first.SwitchTo("cluster at 127.0.0.1:9876");
        for (var minute = 0; minute < 60; minute++) before.Add("in/broker-a", Start.AddMinutes(minute), minute);
        first.Save();

        var (after, second) = Keep(Folder);
        second.SwitchTo("cluster at 127.0.0.1:9876");
        foreach (var span in (HistorySpan[])[HistorySpan.Day, HistorySpan.TwoWeeks])
        {
            var (was, @is) = (before.Get("in/broker-a", span), after.Get("in/broker-a", span));
            Assert.Equal(was.Select(static point => point.At), @is.Select(static point => point.At));
            Assert.All(was.Zip(@is), static pair => Assert.InRange(pair.Second.Value, pair.First.Value * 0.995, pair.First.Value * 1.005));
        }

        after.Add("in/broker-a", Start.AddMinutes(60), 100);
        Assert.Equal(61, after.Get("in/broker-a", HistorySpan.Day).Count);
        second.SwitchTo("another cluster");
        Assert.Empty(after.Names(""));
        second.SwitchTo("cluster at 127.0.0.1:9876");
        Assert.Equal(61, after.Get("in/broker-a", HistorySpan.Day).Count);
    }

    [Fact]
    public void A_damaged_file_is_renamed_and_a_new_history_begins()
    {
        var (history, keeper) = Keep(Folder);
        keeper.SwitchTo("c");
        for (var minute = 0; minute < 300; minute++) history.Add($"in/{minute % 7}", Start.AddMinutes(minute), minute * 1.37);
        keeper.Save();
        var path = Directory.GetFiles(Folder.Path, "*.history").Single();
        var whole = File.ReadAllBytes(path);
        var random = new Random(7);
        for (var round = 0; round < 30; round++)
        {
            var bytes = round % 2 == 0 ? whole[..random.Next(whole.Length)] : [.. whole];
            if (round % 2 == 1) bytes[random.Next(bytes.Length)] ^= (byte)(1 << random.Next(8));
            File.WriteAllBytes(path, bytes);
            var (read, again) = Keep(Folder);
            again.SwitchTo("c");
            read.Add("in/1", Start.AddDays(1), 1);
            again.Save();
        }

        var (last, final) = Keep(Folder);
        final.SwitchTo("c");
        Assert.NotEmpty(last.Get("in/1", HistorySpan.Day));
        Assert.InRange(Directory.GetFiles(Folder.Path).Length, 1, 2);
    }

    [Fact]
    public void A_full_history_stays_small_and_files_of_other_clusters_are_deleted()
    {
        var (history, keeper) = Keep(Folder);
        keeper.SwitchTo("c");
        var random = new Random(3);
        for (var minute = 0; minute < 21 * 24 * 60; minute += 5)
        {
            for (var series = 0; series < RateHistory.MaxSeries; series += minute % 60 == 0 ? 1 : 40)
                history.Add($"topic/{series}", Start.AddMinutes(minute), random.Next(1000));
        }
        keeper.Save();

        var size = new FileInfo(Directory.GetFiles(Folder.Path, "*.history").Single()).Length;
        Assert.InRange(size, 1, 2_300_000);
        for (var i = 0; i < HistoryKeeper.MaxFiles + 5; i++)
        {
            keeper.SwitchTo($"cluster {i}");
            keeper.Save();
        }

        Assert.InRange(Directory.GetFiles(Folder.Path).Length, 2, HistoryKeeper.MaxFiles + 1);
    }

    [Fact]
    public void Store_times_are_computed_from_the_counts_since_the_last_poll()
    {
        var reader = new PutTimesReader();
        Assert.Null(reader.Read("a", Counts(100, 0, 0), sinceStart: true));
        Assert.Equal((0, 0), reader.Read("a", Counts(200, 0, 0), sinceStart: true));
        var (mean, slow) = reader.Read("a", Counts(200, 90, 10), sinceStart: true)!.Value;
        Assert.Equal((7.5, 50), (Math.Round(mean, 3), slow));
        Assert.Null(reader.Read("a", Counts(200, 90, 10), sinceStart: true));
        Assert.Equal((5, 10), reader.Read("a", Counts(0, 3, 0), sinceStart: true));
        Assert.Equal((5, 10), reader.Read("b", Counts(0, 3, 0), sinceStart: false));
        Assert.Equal((5, 10), reader.Read("b", Counts(0, 3, 0), sinceStart: false));
        Assert.Null(reader.Read("b", "null", sinceStart: false));
        Assert.Null(reader.Read("b", null, sinceStart: false));

        static string Counts(int none, int ten, int fifty) =>
            $"[<=0ms]:{none} [0~10ms]:{ten} [10~50ms]:{fifty} [50~100ms]:0 [100~200ms]:0 [200~500ms]:0 [500ms~1s]:0 [1~2s]:0 [2~3s]:0 "
                + $"[3~4s]:0 [4~5s]:0 [5~10s]:0 [10s~]:0 ";
    }

    private static (RateHistory History, HistoryKeeper Keeper) Keep(TemporaryFolder folder)
    {
        var history = new RateHistory();
        return (
            history,
            new HistoryKeeper(
                new ConsoleOptions { NameServers = ["127.0.0.1:1"], DataFolder = folder.Path },
                history,
                TimeProvider.System,
                NullLogger<HistoryKeeper>.Instance
            )
        );
    }
}
