using System.Globalization;
using System.Text;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Server;

/// <summary>The commands of <c>mqadmin</c> that a published <c>setup.sh</c> calls, so that it also runs in our own image.</summary>
/// <remarks>
/// That image, which docker/build.sh builds, has the paths, user (3000), commands and entry point of Apache's, and a health check that uses
/// RocketMQ's protocol.
/// </remarks>
internal sealed class AdminCommand(RocketMQConnection connection, Dictionary<string, string> options)
{
    private readonly RocketMQAdmin _admin = new(connection);

    /// <param name="args">A command with its options, or <c>-</c> for the requests of <c>setup.sh</c> on standard input.</param>
    public static async Task<int> RunAsync(string[] args)
    {
        await (args is ["-"] ? AnswerAsync() : RunAsync(Home(), args)).ConfigureAwait(false);
        return ExitCode.Success;
    }

    /// <summary>The script's <c>ask</c> defines the form of requests and answers.</summary>
    private static async Task AnswerAsync()
    {
        while (await Console.In.ReadLineAsync().ConfigureAwait(false) is { } line)
        {
            var request = line.Split('\t');
            try
            {
                await RunAsync(request[0], request[1..]).ConfigureAwait(false);
            }
            catch (CommandException e)
            {
                Console.WriteLine(e.Message);
            }

            Console.WriteLine("end of the answer");
        }
    }

    /// <param name="home">The RocketMQ home whose <c>conf/tools.yml</c> has the account.</param>
    /// <param name="args">The name of the command, then its options, each with a value except the last.</param>
    private static async Task RunAsync(string home, string[] args)
    {
        if (args.Length == 0) throw new CommandException("admin: the command is missing");
        var options = args[1..].Chunk(2).ToDictionary(static pair => pair[0], static pair => pair[^1], StringComparer.Ordinal);
        var nameServers = NameServerList.Parse(options.GetValueOrDefault("-n") ?? Environment.GetEnvironmentVariable("NAMESRV_ADDR"));
        var connection = new RocketMQConnection(new() { NameServers = nameServers, Credentials = Account(home), Tls = Tls() });
        await using (connection.ConfigureAwait(false))
        {
            try
            {
                await new AdminCommand(connection, options).RunAsync(args[0]).ConfigureAwait(false);
            }
            catch (RocketMQException e)
            {
                throw new CommandException($"{args[0]}: {e.Message}", ExitCode.Runtime);
            }
        }
    }

    /// <summary>Apache's tool reads <c>conf/tools.yml</c> of the home that an option of its JVM names.</summary>
    private static string Home() => JavaProperty("rocketmq.home.dir") ?? Environment.GetEnvironmentVariable("ROCKETMQ_HOME") ?? "";

    private static AclCredentials? Account(string home)
    {
        var path = Path.Combine(home, "conf", ToolsFile.Name);
        return File.Exists(path) ? ToolsFile.Parse(File.ReadAllText(path)) : null;
    }

    private static TlsClient? Tls() => JavaProperty("tls.enable") != "true" ? null
        : JavaProperty("tls.client.trustCertPath") is { } roots && JavaProperty("tls.client.authServer") == "true"
            ? TlsClient.CheckingRoots(roots)
            : TlsClient.TrustingAll;

    private static string? JavaProperty(string name) => Environment.GetEnvironmentVariable("JAVA_OPT")?.Split(' ')
        .LastOrDefault(option => option.StartsWith($"-D{name}=", StringComparison.Ordinal))?.Split('=', 2)[1];

    private Task RunAsync(string command) => command switch
    {
        "clusterList" => ListClusterAsync(),
        "topicRoute" => ShowRouteAsync(),
        "exportMetadata" => ExportAsync(),
        "listAcl" => ListPoliciesAsync(),
        "listUser" => ListUsersAsync(),
        "getBrokerConfig" => ShowSettingsAsync(),
        "updateTopicList" => OnEachAsync(Send(RequestCode.UpdateAndCreateTopicList, null, ListOf("topicConfigList")), onlyMasters: true),
        "updateSubGroupList" =>
            OnEachAsync(Send(RequestCode.UpdateAndCreateSubscriptiongroupList, null, ListOf("groupConfigList")), onlyMasters: true),
        "updateTopic" => OnEachAsync(address => _admin.CreateTopicAsync(address, Topic()), onlyMasters: true),
        "updateSubGroup" => OnEachAsync(Send(RequestCode.UpdateAndCreateSubscriptiongroup, null, Group().Encode()), onlyMasters: true),
        "updateUser" when options.ContainsKey("-p") == options.ContainsKey("-t") =>
            throw new CommandException("admin: updateUser takes either -p or -t"),
        "createUser" or "updateUser" => OnEachAsync(Send(
            command == "createUser" ? RequestCode.AuthCreateUser : RequestCode.AuthUpdateUser, new() { { "username", Given("-u") } },
            new UserInfo(Given("-u"), options.GetValueOrDefault("-p"), options.GetValueOrDefault("-t")).Encode())),
        "deleteUser" => OnEachAsync(Send(RequestCode.AuthDeleteUser, new() { { "username", Given("-u") } }, null)),
        "updateAcl" => OnEachAsync(Send(RequestCode.AuthUpdateAcl, new() { { "subject", Given("-s") } }, Policies().Encode())),
        "deleteAcl" => OnEachAsync(
            Send(RequestCode.AuthDeleteAcl, new() { { "subject", Given("-s") }, { "resource", Given("-r") } }, null)),
        _ => throw new CommandException($"admin: {command} is not among the commands of setup.sh; use rocketmq"),
    };

    private string Given(string option) =>
        options.GetValueOrDefault(option) ?? throw new CommandException($"admin: {option} is missing");

    private int Number(string option) => int.Parse(Given(option), CultureInfo.InvariantCulture);

    private SortedDictionary<string, string>? Attributes(string option) =>
        TopicAttributes.TryParse(options.GetValueOrDefault(option), out var changes) is { } problem
            ? throw new CommandException($"admin: {option}: {problem}")
            : changes;

    private byte[] ListOf(string key) => Encoding.UTF8.GetBytes($$"""{"{{key}}":{{File.ReadAllText(Given("-f"))}}}""");

    private TopicConfig Topic() => new()
    {
        TopicName = Given("-t"),
        ReadQueueNums = Number("-r"),
        WriteQueueNums = Number("-w"),
        Perm = options.ContainsKey("-p") ? Number("-p") : PermName.ReadWrite,
        Attributes = Attributes("-a"),
    };

    private SubscriptionGroupConfig Group()
    {
        var group = new SubscriptionGroupConfig
        {
            GroupName = Given("-g"),
            ConsumeMessageOrderly = options.GetValueOrDefault("-o") == "true",
            ConsumeEnable = options.GetValueOrDefault("-s") != "false",
            Attributes = Attributes("--attributes"),
        };
        return options.ContainsKey("-r") ? group with { RetryMaxTimes = Number("-r") } : group;
    }

    private AclInfo Policies() => new(Given("-s"),
    [
        new(AclInfo.Custom, [.. Given("-r").Split(',').Select(one => new PolicyEntryInfo(
            one, Given("-a").Split(','), options.GetValueOrDefault("-i")?.Split(',') ?? [], Given("-d")))]),
    ]);

    private Func<string, Task> Send(int code, ExtFields? fields, byte[]? body) => async address =>
    {
        // Signing changes the fields, so each request gets its own.
        var own = new ExtFields();
        foreach (var (key, value) in fields ?? []) own.Add(key, value);
        await connection.DemandAsync(address, RemotingCommand.CreateRequest(code, own, body), default).ConfigureAwait(false);
    };

    private async Task<List<(string Cluster, string Group, long Id, string Address)>> BrokersAsync() =>
    [
        .. from broker in (await _admin.GetClusterInfoAsync().ConfigureAwait(false)).BrokerAddrTable.Values
           from node in broker.BrokerAddrs
           select (broker.Cluster, broker.BrokerName, node.Key, node.Value),
    ];

    private async Task OnEachAsync(Func<string, Task> change, bool onlyMasters = false)
    {
        var addresses = options.TryGetValue("-b", out var one) ? [one] : (await BrokersAsync().ConfigureAwait(false))
            .Where(node => node.Cluster == Given("-c") && (node.Id == 0 || !onlyMasters)).Select(static node => node.Address);
        foreach (var address in addresses)
        {
            await change(address).ConfigureAwait(false);
            Console.WriteLine($"{address} success");
        }
    }

    private async Task ListClusterAsync()
    {
        foreach (var (cluster, group, id, address) in await BrokersAsync().ConfigureAwait(false))
            Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{cluster} {group} {id} {address}"));
    }

    private async Task ShowRouteAsync()
    {
        var route = await _admin.GetRouteAsync(Given("-t")).ConfigureAwait(false);
        if (route is null) Console.WriteLine("No topic route info");
        foreach (var queues in route?.QueueDatas ?? [])
            Console.WriteLine($"\"readQueueNums\":{queues.ReadQueueNums}, \"writeQueueNums\":{queues.WriteQueueNums}");
    }

    private async Task ExportAsync()
    {
        var (code, file) = options.ContainsKey("-t")
            ? (RequestCode.GetAllTopicConfig, "topic.json")
            : (RequestCode.GetAllSubscriptiongroupConfig, "subscriptionGroup.json");
        var answer = await connection.DemandAsync(Given("-b"), RemotingCommand.CreateRequest(code), default).ConfigureAwait(false);
        await File.WriteAllBytesAsync(Path.Combine(Given("-f"), file), answer.Body).ConfigureAwait(false);
        Console.WriteLine($"export {file} success");
    }

    private async Task ShowSettingsAsync()
    {
        foreach (var (key, value) in await _admin.Brokers.GetConfigAsync(Given("-b")).ConfigureAwait(false))
            Console.WriteLine($"{key} = {value}");
    }

    private async Task ListPoliciesAsync()
    {
        var all = await _admin.Users.ListPoliciesAsync(Given("-b")).ConfigureAwait(false);
        Console.WriteLine("#Subject #PolicyType #Resource #Actions #SourceIp #Decision");
        foreach (var acl in all)
        {
            foreach (var (type, entry) in acl.Policies.SelectMany(static one => one.Entries.Select(entry => (one.PolicyType, entry))))
            {
                Console.WriteLine($"{acl.Subject} {type} {entry.Resource} [{string.Join(", ", entry.Actions)}] "
                    + $"[{string.Join(", ", entry.SourceIps)}] {entry.Decision}");
            }
        }
    }

    private async Task ListUsersAsync()
    {
        var users = await _admin.Users.ListAsync(Given("-b")).ConfigureAwait(false);
        Console.WriteLine("#UserName #Password #UserType #UserStatus");
        foreach (var user in users) Console.WriteLine($"{user.Username} {user.Password ?? "null"} {user.UserType} {user.UserStatus}");
    }
}
