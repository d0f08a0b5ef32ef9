using DotNetCore.CAP.Internal;
using DotNetCore.CAP.Transport;
using RocketAspire.Testing;
using RocketAspire.TestSupport;

namespace RocketAspire.Cap.Tests;

[TestClass(DisableParallelization = true)]
public sealed class BuildStepTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_OpenAPI_build_step_neither_consumes_nor_retries_stored_messages(bool hasConnectionString)
    {
        await using var rocketmq = await RocketMQTestServer.StartAsync(cancellationToken: Ct);
        using var build = new OpenApiBuild();
        await using var shop = await Application.StartAsync(
            hasConnectionString ? rocketmq.ConnectionString : "", null, new CreatedOrders());

        var running = shop.Publisher.ServiceProvider.GetServices<IProcessingServer>();
        Assert.IsAssignableFrom<IDispatcher>(Assert.Single(running));
    }
}
