using System.CommandLine;
using RocketAspire.Operations;
using RocketAspire.Production.Restarting;
using RocketAspire.Production.Targets;

namespace RocketAspire.Tool.Commands;

/// <summary>The options of the commands that stop a published node: <c>restart</c>, <c>recover</c> and <c>drill</c>.</summary>
internal sealed class RestartOptions
{
    private static readonly TimeSpan LongestTimer = TimeSpan.FromDays(30);

    private readonly Option<bool> _close = new("--close-topics")
    {
        Description = "Send producers to the other groups while one restarts; this moves sharding keys on topics not marked as ordered",
    };

    private readonly Option<string?> _poll = TextOption.Of(
        "--route-poll",
        "TIME",
        "How long clients keep a route; the command waits for that between groups (default: 30s, with a proxy 50s)");

    private readonly Option<string?> _wait =
        TextOption.Of("--wait", "TIME", "How long a node may take to restart, and then to catch up (default: 10m)");

    private readonly Option<string?> _with = DeploymentCommands.With();

    private readonly Option<string?> _prefix = DeploymentCommands.Prefix();

    public void AddTo(Command command)
    {
        foreach (var option in (Option[])[_close, _poll, _wait, _with, _prefix]) command.Add(option);
    }

    public Deployment Open(ParseResult line, string folder)
    {
        var deployment = Deployment.Open(folder, line.GetValue(_with), LimitOf(line), line.GetValue(_prefix));
        if (deployment.Record.Active.All(static node => node.Revision is not null)) return deployment;
        deployment.Dispose();
        throw ToolException.WrongArgument("the folder has no files for a restart yet; publish into it first");
    }

    public RestartSettings Read(ParseResult line, Deployment deployment) => new(LimitOf(line))
    {
        RoutePoll = DurationOf(line, _poll) ?? RoutePolls.UsualPeriod(deployment.Record),
        ClosesTopics = line.GetValue(_close),
    };

    /// <summary>A number without a unit counts seconds, as with <c>--timeout</c>.</summary>
    private static TimeSpan? DurationOf(ParseResult line, Option<string?> option)
    {
        if (line.GetValue(option) is not { } text) return null;
        var duration = Durations.TryParse(text) ?? Durations.TryParse(text + "s")
            ?? throw ToolException.WrongArgument($"{option.Name}: '{text}' is not allowed; allowed: a time such as 90s or 1h");
        return duration < LongestTimer ? duration : LongestTimer;
    }

    private TimeSpan LimitOf(ParseResult line) => DurationOf(line, _wait) ?? TimeSpan.FromMinutes(10);
}
