using System.Text;
using RocketAspire.Client;
using RocketAspire.Testing;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Packages;

namespace RocketAspire.Packages.Long.Tests;

/// <summary>A program that has the client as a package, published without a runtime that could compile or reflect at will.</summary>
public sealed class NativeClientTests : TemporaryFolderCase
{
    /// <summary>
    /// Passes an order through a handler with queues, one that pops, a batch handler and a receiver, and sends it on as a parcel.
    /// </summary>
    private const string Program = """
        using System.Text;
        using System.Text.Json.Serialization;
        using Microsoft.Extensions.DependencyInjection;
        using Microsoft.Extensions.Hosting;
        using RocketAspire.Client;

        var builder = Host.CreateApplicationBuilder(args);
        builder.Services.AddSingleton<IPayloadSerializer>(new JsonPayloadSerializer(Shop.Default));
        builder.AddRocketMQProducer("rocketmq");
        builder.AddRocketMQConsumer<OrderHandler>("rocketmq");
        builder.AddRocketMQConsumer<Packer, Order>("rocketmq", "packers", "Paid", configureSettings: packers => packers.Pop = true);
        builder.AddRocketMQBatchConsumer<Labeller, PackedOrder>("rocketmq", "packers", labeller => labeller.Use<Awaiting>());
        builder.AddRocketMQProducer("rocketmq", producer => producer.MaxRetries = 3);
        builder.AddRocketMQReceiver("drivers");
        builder.AddRocketMQAdmin("rocketmq");
        using var host = builder.Build();
        await host.StartAsync();
        var producer = host.Services.GetRequiredService<RocketMQProducer>();
        await producer.SendAsync(RocketMQMessage.Of("Orders", new Order("a lamp"), Shop.Default.Order));
        var receiver = host.Services.GetRequiredService<RocketMQReceiver>();
        var labelled = (await receiver.ReceiveAsync(maxMessages: 1, maxWait: TimeSpan.FromMinutes(1))).Single();
        await receiver.RenewAsync(labelled);
        await producer.SendAsync(new RocketMQMessage("Parcels", Encoding.UTF8.GetBytes(labelled.Read(Shop.Default.Order).Item)));
        await receiver.CompleteAsync(labelled);
        await host.StopAsync();
        var cluster = await host.Services.GetRequiredService<RocketMQAdmin>().GetClusterInfoAsync();
        var isDynamic = System.Runtime.CompilerServices.RuntimeFeature.IsDynamicCodeSupported;
        Console.WriteLine($"{cluster.BrokerAddrTable.Count} broker, dynamic code: {isDynamic}");

        internal sealed class OrderHandler(RocketMQProducer producer) : IRocketMQMessageHandler
        {
            public async ValueTask<ConsumeResult> HandleAsync(RocketMQReceivedMessage message, CancellationToken cancellationToken)
            {
                await producer.SendAsync("Paid", message.Read(Shop.Default.Order), cancellationToken);
                return ConsumeResult.Success;
            }
        }

        internal sealed class Packer(RocketMQProducer producer) : IRocketMQMessageHandler<Order>
        {
            public async ValueTask<ConsumeResult> HandleAsync(Order order, RocketMQReceivedMessage message, CancellationToken token)
            {
                await producer.SendAsync<Order>(new PackedOrder($"{order.Item}, popped: {message.InvisibleUntil is not null}"), token);
                return ConsumeResult.Success;
            }
        }

        internal sealed class Labeller(RocketMQProducer producer) : IRocketMQBatchHandler<Order>
        {
            public async ValueTask<ConsumeResult> HandleAsync(
                IReadOnlyList<Order> orders, IReadOnlyList<RocketMQReceivedMessage> messages, CancellationToken token)
            {
                foreach (var order in orders) await producer.SendAsync("Labelled", order, token);
                return ConsumeResult.Success;
            }
        }

        internal sealed class Awaiting : IRocketMQMiddleware
        {
            public async ValueTask<ConsumeResult> InvokeAsync(
                RocketMQHandlerContext context, RocketMQHandlerDelegate next, CancellationToken token) => await next(context, token);
        }

        internal record Order(string Item);

        [RocketMQTopic("Packed", "boxed")]
        internal sealed record PackedOrder(string Item) : Order(Item);

        [JsonSerializable(typeof(Order))]
        [JsonSerializable(typeof(PackedOrder))]
        internal sealed partial class Shop : JsonSerializerContext;
        """;

    [Fact]
    public async Task A_native_program_sends_and_receives()
    {
        Assert.SkipUnless(Programs.Has("clang") || Programs.Has("gcc"), "native programs need clang or gcc, which isn't installed");
        await Feed.FillAsync(Folder, Feed.Client);
        await PublishAsync("PublishAot", "true", "net10.0");
        await ForwardOrderAsync("1 broker, dynamic code: False");
    }

    [Fact]
    public async Task The_manuals_command_packs_everything_and_a_program_for_NET_8_sends_and_receives()
    {
        await Feed.CopySourcesAsync(Folder["source"]);
        var (code, output) = await Programs.RunAsync(
            TimeSpan.FromMinutes(15), Folder.Path, null, "dotnet", "pack", "source/src", "-c", "Release", "-o", "feed", "-v", "q", "-m:1");
        Assert.True(code == 0, output);
        var projects = File.ReadLines(Folder["source/src/Packages.slnf"]).Count(IsProject);
        Assert.Equal(projects, Directory.GetFiles(Folder["feed"], $"*.{Feed.Version}.nupkg").Length);
        Directory.Delete(Folder["source"], recursive: true);
        // .NET 8 may not be here; a later release runs the program with the assemblies of .NET 8.
        await PublishAsync("RollForward", "Major", "net8.0");
        await ForwardOrderAsync("1 broker, dynamic code: True");

        static bool IsProject(string line) => line.Contains(".csproj", StringComparison.Ordinal);
    }

    private async Task PublishAsync(string how, string value, string framework)
    {
        var more = $"""
              <PropertyGroup>
                <{how}>{value}</{how}>
                <!-- Fast code and symbols take most of the native compiler's time. -->
                <Optimize>false</Optimize>
                <DebugType>none</DebugType>
                <NativeDebugSymbols>false</NativeDebugSymbols>
                <TrimmerSingleWarn>false</TrimmerSingleWarn>
                <TreatWarningsAsErrors>true</TreatWarningsAsErrors>
                <InvariantGlobalization>true</InvariantGlobalization>
                <NoWarn>$(NoWarn);NU1603</NoWarn>
              </PropertyGroup>
              <ItemGroup><PackageReference Include="Microsoft.Extensions.Hosting" Version="10.0.*" /></ItemGroup>
              """;
        new OutsideProject("Parcels.csproj", "RocketAspire.Client") { Framework = framework, More = more, UsesMachineSources = true }
            .Write(Folder, Program);
        var (code, output) = await Programs.RunAsync(
            Folder.Path, null, "dotnet",
            "publish", "Parcels.csproj", "--use-current-runtime", "-o", Folder["published"], "-v", "q", "--nologo");
        Assert.True(code == 0 && !output.Contains("warning", StringComparison.Ordinal), output);
    }

    private async Task ForwardOrderAsync(string lastLine)
    {
        await using var server = await RocketMQTestServer.StartAsync(cancellationToken: Ct);
        foreach (var topic in (string[])["Orders", "Paid", "Packed", "Labelled"])
            await server.CreateTopicAsync(topic, cancellationToken: Ct);
        var (code, output) = await Programs.RunAsync(
            Folder.Path,
            new Dictionary<string, string>
            {
                ["ConnectionStrings__rocketmq"] = server.ConnectionString,
                ["ConnectionStrings__drivers"] = $"NameServers={server.ConnectionString};Group=drivers;Subscriptions=Labelled",
                ["Aspire__RocketMQ__Client__rocketmq__Group"] = "parcels",
                ["Aspire__RocketMQ__Client__SendTimeout"] = "00:00:20",
                ["Aspire__RocketMQ__Client__ConsumeFromWhere"] = nameof(ConsumeFromWhere.FirstOffset),
                ["Aspire__RocketMQ__Client__rocketmq__Subscriptions__0__Topic"] = "Orders",
            },
            Folder["published/Parcels"]);
        Assert.True(code == 0 && output.Contains(lastLine, StringComparison.Ordinal), output);
        var parcel = Assert.Single(await server.GetMessagesAsync("Parcels", Ct));
        Assert.Equal("a lamp, popped: True", Encoding.UTF8.GetString(parcel.Body.Span));
        await server.WaitUntilConsumedAsync("Paid", "packers", cancellationToken: Ct);
        await server.WaitUntilConsumedAsync("Labelled", "drivers", cancellationToken: Ct);
    }
}
