using System.Collections.Concurrent;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.TestSupport;

namespace RocketAspire.Containers.Long.Tests.Publishing.Life;

/// <summary>The place where a cluster lives, and what its operator does there besides running <c>rocketmq</c>.</summary>
internal abstract class Site(ProgressLog log) : IAsyncDisposable
{
    /// <summary>A cluster that began with RocketMQ 4 gets a proxy only on request.</summary>
    protected static readonly string[] Proxy = ["--proxy", "true"];

    private static readonly TimeSpan ToolLimit = TimeSpan.FromMinutes(20);

    /// <summary>The published folder.</summary>
    public abstract string Output { get; }

    public abstract string NameServers { get; }

    /// <summary>What <c>rocketmq restart</c> needs to reach the nodes.</summary>
    public abstract string[] RestartOptions { get; }

    /// <summary>Whether the nodes are to run the newer of the two releases.</summary>
    public bool IsUpgraded { get; set; }

    public ClusterRecord Record => FormerFolder.Open(Output).Record!;

    protected ProgressLog Log => log;

    public abstract string[] PublishSwitches(bool hasThirdHost);

    /// <summary>Does what <c>rocketmq restart</c> expects after a publish.</summary>
    public abstract Task InstallAsync();

    public abstract Task SetUpAsync();

    public abstract Task RemoveAsync(RecordedNode node);

    public abstract Task KillAsync(RecordedNode node);

    /// <summary>Kills the nodes of a host or container, and leaves an empty machine in its place.</summary>
    public abstract Task LoseAsync(string host);

    /// <summary>The last warnings and errors of each node.</summary>
    public abstract Task<string> TroubleAsync();

    public abstract ValueTask DisposeAsync();

    /// <param name="watch">Gets each line while the command runs.</param>
    public async Task<(int Code, string Output)> ToolAsync(string[] arguments, Action<string>? watch = null)
    {
        log.Write("$ rocketmq " + string.Join(' ', arguments));
        var lines = new ConcurrentQueue<string>();
        using var tool = new RunningProgram(new(Checkout.Program("src/RocketAspire.Tool"), arguments) { WorkingDirectory = "/" }, Read);
        var code = await tool.ExitAsync(ToolLimit).WaitAsync(Ct);
        log.Write($"  exit code {code}");
        return (code, string.Join('\n', lines));

        void Read(string line)
        {
            lines.Enqueue(line);
            log.Write("  " + line);
            watch?.Invoke(line);
        }
    }
}
