using System.Globalization;
using RocketAspire.Client.Tests.Scripted;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Long.Tests;

internal static class ModelSteps
{
    public static readonly string[] Brokers = ["broker-a", "broker-b", "broker-c"];
    public static readonly TimeSpan CallTimeout = TimeSpan.FromMilliseconds(250);

    /// <summary>Returns the seed of ROCKETASPIRE_CLIENT_SEED or a new one, and prints it.</summary>
    public static int Seed()
    {
        var given = Environment.GetEnvironmentVariable("ROCKETASPIRE_CLIENT_SEED");
        var seed = int.TryParse(given, CultureInfo.InvariantCulture, out var wanted) ? wanted : Random.Shared.Next();
        TestContext.Current.TestOutputHelper?.WriteLine($"ROCKETASPIRE_CLIENT_SEED={seed}");
        return seed;
    }

    /// <summary>Brokers vanish from routes and come back, name servers know less than there is, and members join and leave.</summary>
    /// <param name="left">Called for each member that has left.</param>
    public static async Task MoveAsync<TMember>(
        ScriptedCluster cluster, Mischief mischief, Func<Task<TMember>> join, Action<TMember>? left, CancellationToken end)
        where TMember : class, IAsyncDisposable
    {
        TMember? second = null;
        while (!end.IsCancellationRequested)
        {
            await TestClock.DelayAsync(TimeSpan.FromMilliseconds(40));
            var name = Brokers[mischief.Draw(Brokers.Length)];
            switch (mischief.Draw(6))
            {
                case 0: cluster.Hidden[name] = true; break;
                case 1: cluster.Hidden.Clear(); break;
                case 2: cluster.Telling = (number, _, route) => number == 0 ? null : route; break;
                case 3: cluster.Telling = static (_, _, route) => route; break;
                case 4:
                    await cluster[name].StopAsync();
                    await cluster[name].StartAgainAsync();
                    break;
                case 5 when second is null:
                    second = await TryJoinAsync(join);
                    break;
                case 5:
                    await LeaveAsync(second);
                    second = null;
                    break;
            }
        }

        mischief.End();
        cluster.Hidden.Clear();
        cluster.Telling = static (_, _, route) => route;
        if (second is not null) await LeaveAsync(second);

        async Task LeaveAsync(TMember member)
        {
            await member.DisposeAsync();
            left?.Invoke(member);
        }
    }

    private static async Task<TMember?> TryJoinAsync<TMember>(Func<Task<TMember>> join)
        where TMember : class
    {
        try
        {
            return await join();
        }
        catch (RocketMQException)
        {
            return null;
        }
    }
}
