namespace RocketAspire.Client.Common;

internal static class RefusedCodes
{
    /// <summary>The cause can pass by itself.</summary>
    public static bool AreTransient(int code, string? remark) =>
        code switch
        {
            ResponseCode.SystemError => !AreAboutAccount(code, remark) && !AreAboutFilter(code, remark),
            ResponseCode.SystemBusy or ResponseCode.FlowControl or ResponseCode.ServiceNotAvailable or ResponseCode.GoAway
                or ResponseCode.BrokerNotExist or ResponseCode.FlushDiskTimeout or ResponseCode.SlaveNotAvailable
                or ResponseCode.FlushSlaveTimeout or ResponseCode.SubscriptionNotExist or ResponseCode.SubscriptionNotLatest
                or ResponseCode.FilterDataNotExist or ResponseCode.FilterDataNotLatest => true,
            // The proxy may still have cached that the topic didn't exist.
            _ => AreAboutUnknownType(code, remark),
        };

    /// <summary>
    /// The node may refuse the account. ACL 1.0 answers with SYSTEM_ERROR, and ACL 2.0 with NO_PERMISSION, but at a proxy with
    /// SYSTEM_ERROR.
    /// </summary>
    public static bool AreAboutAccount(int code, string? remark) =>
        code == ResponseCode.NoPermission
        || (code == ResponseCode.SystemError && (Names(remark, "acl") || Names(remark, "signature") || AreAboutUser(remark)));

    /// <summary>ACL 2.0 starts its remarks with "User".</summary>
    public static bool AreAboutUser(string? remark) => remark?.StartsWith("User", StringComparison.OrdinalIgnoreCase) == true;

    /// <summary>The broker can't read the filter, or has SQL92 turned off.</summary>
    public static bool AreAboutFilter(int code, string? remark) =>
        code == ResponseCode.SubscriptionParseFailed || (code == ResponseCode.SystemError && Names(remark, "filter message by"));

    /// <summary>A proxy doesn't know the topic's type, because the topic doesn't exist.</summary>
    public static bool AreAboutUnknownType(int code, string? remark) =>
        code == ResponseCode.MessageIllegal && Names(remark, "expected type is UNSPECIFIED");

    /// <summary>Too few replicas follow the master.</summary>
    public static bool AreAboutReplicas(int code, string? remark) =>
        code == ResponseCode.SystemError && Names(remark, "in-sync replicas not enough");

    private static bool Names(string? remark, string word) => remark?.Contains(word, StringComparison.OrdinalIgnoreCase) == true;
}
