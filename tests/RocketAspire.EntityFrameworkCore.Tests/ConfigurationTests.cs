using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using RocketAspire.EntityFrameworkCore.Outbox;
using RocketAspire.EntityFrameworkCore.Tests.Support;
using RocketAspire.TestSupport;

namespace RocketAspire.EntityFrameworkCore.Tests;

public sealed class ConfigurationTests
{
    [Theory]
    [InlineData("PolInterval", "name is PollInterval")]
    [InlineData("PollInterval", "as days")]
    public void A_slip_in_the_section_of_two_outboxes_causes_one_warning(string key, string advice)
    {
        using var logs = new CollectedLogs();
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton<ILoggerFactory>(logs).AddDbContext<ShopDb>(static db => db.UseSqlite("Data Source=:memory:"));
        builder.AddRocketMQOutbox<ShopDb>("rocketmq", static outbox => outbox.LeaseTime = TimeSpan.FromSeconds(3));
        builder.AddKeyedRocketMQOutbox<ShopDb>("audit");
        builder.Configuration[$"Aspire:RocketMQ:Outbox:{key}"] = "1";
        builder.Configuration["Aspire:RocketMQ:Outbox:LeaseTime"] = "00:00:07";
        using var host = builder.Build();

        var outboxes = OutboxRegistration.TargetsOf(host.Services, typeof(ShopDb));
        Assert.Equal([7, 7], outboxes.Select(static one => one.Settings.LeaseTime.Seconds));
        Assert.Contains(advice, Assert.Single(logs.Warnings), StringComparison.Ordinal);
    }
}
