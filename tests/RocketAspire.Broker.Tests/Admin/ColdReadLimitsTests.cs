using System.Text;
using RocketAspire.Client;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Broker.Tests.Admin;

public sealed class ColdReadLimitsTests : BrokerTest
{
    /// <summary>
    /// The bodies are those of mqadmin's updateColdDataFlowCtrGroupConfig and removeColdDataFlowCtrGroupConfig; the answer is what Apache's
    /// broker 5.3.3 gives to getColdDataFlowCtrInfo, its keys sorted.
    /// </summary>
    [Fact]
    public async Task Limits_on_cold_reads_are_set_told_and_removed_group_by_group()
    {
        Assert.Equal(0, (await Broker.InvokeAsync(RequestCode.UpdateColdDataFlowCtrConfig, null, "slow=100\n"u8.ToArray())).Code);
        Assert.Equal(
            """{"cgColdReadThreshold":3145728,"configTable":{"slow":100},"globalAcc":0,"globalColdReadThreshold":104857600,"runtimeTable":{}}""",
            await ReportedAsync(Broker)
        );

        Assert.Equal(0, (await Broker.InvokeAsync(RequestCode.RemoveColdDataFlowCtrConfig, null, "slow"u8.ToArray())).Code);
        Assert.Contains("\"configTable\":{}", await ReportedAsync(Broker), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_limit_that_is_no_number_is_refused()
    {
        Assert.Equal(
            ResponseCode.SystemError,
            (await Broker.InvokeAsync(RequestCode.UpdateColdDataFlowCtrConfig, null, "slow=much\n"u8.ToArray())).Code
        );
    }

    private static async Task<string> ReportedAsync(TestBroker broker) =>
        Encoding.UTF8.GetString((await broker.InvokeAsync(RequestCode.GetColdDataFlowCtrInfo)).Body.Span);
}
