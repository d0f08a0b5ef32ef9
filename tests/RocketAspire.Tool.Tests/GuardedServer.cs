using RocketAspire.Client;
using RocketAspire.Testing;

namespace RocketAspire.Tool.Tests;

/// <summary>A test server with accounts, and with an administrator whose secret the tests know.</summary>
internal static class GuardedServer
{
    public static readonly string[] AsRoot = ["--access-key", "root-account", "--secret-key", "root-secret"];

    public static async Task<RocketMQTestServer> StartAsync(RocketMQTestServerOptions options)
    {
        var server = await RocketMQTestServer.StartAsync(options, Ct);
        var admin = server.Admin;
        if (options.AclVersion == 2) await admin.Users.CreateAsync(new("root-account", "root-secret", UserInfo.Super), Ct);
        else await admin.Acl.CreateOrUpdateAccountAsync(new() { AccessKey = "root-account", SecretKey = "root-secret", Admin = true }, Ct);
        return server;
    }
}
