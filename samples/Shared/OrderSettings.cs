using Microsoft.Extensions.Configuration;

namespace RocketAspire.Samples;

/// <summary>The configuration section <c>Orders</c>. Each service reads the settings that it needs.</summary>
public sealed record OrderSettings
{
    /// <summary>The folder of the service's SQLite file. If null, the file is in the program's folder.</summary>
    public string? Store { get; init; }

    /// <summary>How many orders the API generates each second.</summary>
    public double PerSecond { get; init; }

    /// <summary>The percentage of attempts that the worker fails on purpose, so that you can see retries.</summary>
    public int FailurePercent { get; init; } = 5;

    /// <summary>The delay level of notices: 1 is 1 s, 2 is 5 s, and 3 is 10 s.</summary>
    public int NoticeDelayLevel { get; init; } = 2;

    /// <exception cref="InvalidOperationException">A value is out of range.</exception>
    public static OrderSettings Read(IConfiguration configuration)
    {
        var settings = configuration.GetSection("Orders").Get<OrderSettings>() ?? new OrderSettings();
        return settings switch
        {
            { PerSecond: < 0 or > 1000 } => throw new InvalidOperationException(
                $"Orders:PerSecond: {settings.PerSecond} is not allowed; allowed: 0 to 1000"
            ),
            { FailurePercent: < 0 or > 99 } => throw new InvalidOperationException(
                $"Orders:FailurePercent: {settings.FailurePercent} is not allowed; allowed: 0 to 99"
            ),
            { NoticeDelayLevel: < 1 or > 18 } => throw new InvalidOperationException(
                $"Orders:NoticeDelayLevel: {settings.NoticeDelayLevel} is not allowed; allowed: 1 to 18"
            ),
            _ => settings,
        };
    }
}
