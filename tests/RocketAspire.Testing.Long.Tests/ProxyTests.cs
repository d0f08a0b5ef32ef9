using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using RocketAspire.Client;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Proxy.V2;

namespace RocketAspire.Testing.Long.Tests;

/// <summary>Clients of RocketMQ 5's gRPC protocol reach the server through a proxy.</summary>
public sealed class ProxyTests
{
    [Fact]
    public async Task A_remoting_client_sends_through_the_proxy()
    {
        await using var server = await RocketMQTestServer.StartAsync(cancellationToken: Ct);
        await using var proxy = await RocketMQTestProxy.StartAsync(server, Ct);
        await server.CreateTopicAsync("orders", cancellationToken: Ct);
        await using var connection = RocketMQConnection.Create(proxy.RemotingEndpoint);
        var header = new SendMessageRequestHeader { ProducerGroup = "shop", Topic = "orders", BrokerName = await BrokerAsync(connection) };

        var request = RemotingCommand.CreateRequest(RequestCode.SendMessageV2, header.ToExtFieldsV2(), "by remoting"u8.ToArray());
        await connection.DemandAsync(proxy.RemotingEndpoint, request, Ct);

        Assert.Equal("by remoting", Clients.Text(Assert.Single(await server.WaitForMessagesAsync("orders", cancellationToken: Ct))));

        static async Task<string> BrokerAsync(RocketMQConnection at) =>
            (await new RouteCache(at).GetAsync("orders", Ct))!.BrokerDatas[0].BrokerName;
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task The_servers_accounts_count_at_the_proxy_too(int version)
    {
        var shop = new RocketMQTestAccount("shop-service", "shop-secret") { SendsTo = ["orders"] };
        await using var server = await RocketMQTestServer.StartAsync(new() { Accounts = [shop], AclVersion = version }, Ct);
        await using var proxy = await RocketMQTestProxy.StartAsync(server, Ct);
        foreach (var topic in (string[])["orders", "invoices"]) await server.CreateTopicAsync(topic, cancellationToken: Ct);

        Assert.Equal(Code.Ok, await SendAsync(proxy, "orders", "signed", "shop-secret"));
        Assert.NotEqual(Code.Ok, await SendAsync(proxy, "orders", "wrongly signed", "another secret"));
        Assert.NotEqual(Code.Ok, await SendAsync(proxy, "orders", "not signed"));
        Assert.NotEqual(Code.Ok, await SendAsync(proxy, "invoices", "not allowed", "shop-secret"));
        Assert.Equal("signed", Clients.Text(Assert.Single(await server.GetMessagesAsync("orders", Ct))));
    }

    [Fact]
    public async Task A_proxy_needs_a_server_that_runs()
    {
        var server = await RocketMQTestServer.StartAsync(cancellationToken: Ct);
        await server.DisposeAsync();
        await Assert.ThrowsAsync<ObjectDisposedException>(() => RocketMQTestProxy.StartAsync(server, Ct));
    }

    private static async Task<Code> SendAsync(RocketMQTestProxy proxy, string topic, string text, string? secret = null)
    {
        using var channel = GrpcChannel.ForAddress($"http://{proxy.Endpoint}");
        var headers = new Metadata { { "x-mq-client-id", "tester" }, { "x-mq-client-version", "5.0.7" }, { "x-mq-language", "DOT_NET" } };
        if (secret is not null) Sign(headers, secret);
        var message = new Message
        {
            Topic = new Resource { Name = topic },
            Body = ByteString.CopyFromUtf8(text),
            SystemProperties = new() { MessageId = Guid.NewGuid().ToString("N"), MessageType = MessageType.Normal, BornHost = "here" },
        };
        var service = new MessagingService.MessagingServiceClient(channel);
        var answer = await service.SendMessageAsync(new SendMessageRequest { Messages = { message } }, headers, cancellationToken: Ct);
        return answer.Status.Code;
    }

    /// <summary>As the official clients do.</summary>
    private static void Sign(Metadata headers, string secret)
    {
        const string Time = "20260102T030405Z";
#pragma warning disable CA5350 // The protocol's own choice.
        var signature = System.Security.Cryptography.HMACSHA1.HashData(
            System.Text.Encoding.UTF8.GetBytes(secret), System.Text.Encoding.UTF8.GetBytes(Time));
#pragma warning restore CA5350
        headers.Add("x-mq-date-time", Time);
        headers.Add(
            "authorization",
            $"MQv2-HMAC-SHA1 Credential=shop-service, SignedHeaders=x-mq-date-time, Signature={Convert.ToHexString(signature)}");
    }
}
