using RocketAspire.Client.Common;

namespace RocketAspire.Client.Tests;

public sealed class AdviceTests
{
    private const string AclException = "org.apache.rocketmq.acl.common.AclException: ";

    [Theory]
    [InlineData(ResponseCode.NoPermission, "User:service-api has no permission to access Topic:Orders from 127.0.0.1, no policy", true)]
    [InlineData(ResponseCode.NoPermission, "User:shop has no permission to access Topic:Orders from 127.0.0.1, no policy", false)]
    [InlineData(ResponseCode.NoPermission, "User:service-api is not found.", false)]
    [InlineData(ResponseCode.SystemError, AclException + "No default permission for topic:Orders", true)]
    [InlineData(ResponseCode.SystemError, AclException + "No default permission for group:parcels", true)]
    [InlineData(ResponseCode.SystemError, AclException + "No acl config for service-api", false)]
    public void A_missing_right_of_a_generated_account_advises_a_reference(int code, string remark, bool advises) =>
        Assert.Equal(advises, ResponseAdvice.For(code, remark)!.Contains("WithReference", StringComparison.Ordinal));
}
