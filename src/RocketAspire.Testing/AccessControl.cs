using Microsoft.Extensions.Logging;
using RocketAspire.Broker.Settings;
using RocketAspire.Client;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Testing;

/// <summary>Has brokers serve only the accounts that the test names, and the test server itself.</summary>
internal abstract class AccessControl
{
    /// <summary>
    /// The account of the test server and its brokers. It is the same in each test, because brokers in a folder that is kept remember it;
    /// they listen on loopback only.
    /// </summary>
    public static AclCredentials Own { get; } = new("rocketmq-test-server", "rocketmq-test-server-secret");

    /// <summary>Null when all clients may do everything.</summary>
    public static AccessControl? Create(RocketMQTestServerOptions options, string folder)
    {
        if (options.Accounts.Count == 0) return null;
        if (options.Accounts.FirstOrDefault(
            static account => account.AccessKey.Length <= 6 || account.SecretKey.Length <= 6) is { } shortOne)
        {
            throw new RocketMQTestServerException(
                $"RocketMQTestServerOptions.Accounts: {shortOne} has an access key or a secret key of less than seven characters, "
                + "which RocketMQ refuses. Take longer ones.");
        }

        var switchOfAcl = options.AclVersion == 1 ? BrokerConf.AclEnable : AuthConf.AuthenticationEnabled;
        if (options.AclVersion is 1 or 2 && options.FindRelease() is { } release
            && release.WhyRefused(switchOfAcl.Name, "true") is not null)
        {
            throw new RocketMQTestServerException(
                $"RocketMQTestServerOptions.AclVersion is {options.AclVersion}, which Apache RocketMQ {release.FullName} doesn't have. "
                + $"Set it to {3 - options.AclVersion}.");
        }

        return options.AclVersion switch
        {
            1 => new FileAccounts(options.Accounts, Path.Combine(folder, "acl")),
            2 => new TestAccounts(options.Accounts),
            var other => throw new RocketMQTestServerException(
                $"RocketMQTestServerOptions.AclVersion is {other}: RocketMQ has access control 1 (from 4.4) and 2 (from 5.3)."),
        };
    }

    public abstract BrokerOptions Apply(BrokerOptions options);

    /// <summary>The same rules for a proxy.</summary>
    public abstract CallCheck OpenCallCheck(RocketMQAdmin admin, TimeProvider time, ILoggerFactory loggerFactory);

    public virtual Task CompleteAsync(RocketMQAdmin admin, CancellationToken cancellationToken) => Task.CompletedTask;
}
