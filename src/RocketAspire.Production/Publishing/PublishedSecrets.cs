using System.Text;
using RocketAspire.Client;
using RocketAspire.Clusters.Settings;
using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting;
using RocketAspire.Hosting.Publishing;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Production.Publishing;

/// <summary>
/// The secrets of a published cluster, and of local containers. They stand only in an environment file, and <c>access.sh</c> adds them to
/// a private copy of a node's settings.
/// </summary>
internal sealed class PublishedSecrets
{
    public const string KeyVariable = "ROCKETMQ_NODES_KEY";
    public const string SecretVariable = "ROCKETMQ_NODES_SECRET";
    public const string FormerKeyVariable = "ROCKETMQ_FORMER_NODES_KEY";
    public const string FormerSecretVariable = "ROCKETMQ_FORMER_NODES_SECRET";

    /// <summary>Followed by a number. Publishing can't tell which secret was deployed, so it keeps all for the user.</summary>
    public const string EarlierSecretPrefix = "ROCKETMQ_EARLIER_NODES_SECRET_";

    /// <summary>Lines of the form <c>file:key=value</c>, in Base64.</summary>
    private const string SettingsVariable = "ROCKETMQ_SECRET_SETTINGS";

    private readonly HashSet<string> _fromParameters;

    /// <param name="fileOf">The name of a broker's settings file.</param>
    public PublishedSecrets(ClusterPlan plan, ClusterTopology topology, Func<BrokerNode, string> fileOf)
        : this(plan.SecretSettings, topology, fileOf, topology.Access?.Nodes ?? HandWrittenAccount(topology))
    {
    }

    /// <param name="fromParameters">The keys whose values come from secret parameters.</param>
    /// <param name="fileOf">The name of a broker's settings file.</param>
    public PublishedSecrets(
        IEnumerable<string> fromParameters, ClusterTopology topology, Func<BrokerNode, string> fileOf, AclCredentials? nodes)
    {
        _fromParameters = [.. fromParameters];
        Nodes = nodes;
        var lines = string.Concat(
            from broker in topology.Brokers
            from line in broker.Conf.Lines
            where IsSecret(line.Key) && !(topology.Access is not null && line.Key == AuthConf.InnerClientAuthenticationCredentials.Name)
            select $"{fileOf(broker)}:{PropertiesFile.From([KeyValuePair.Create(line.Key, line.Value)]).Write()}");
        List<(string, string)> all = Nodes is null ? [] : [(KeyVariable, Nodes.AccessKey), (SecretVariable, Nodes.SecretKey)];
        if (lines.Length > 0) all.Add((SettingsVariable, Convert.ToBase64String(Encoding.ASCII.GetBytes(lines))));
        OfNodes = [.. all.Select(static pair => pair.Item1)];
        All = [.. all, .. topology.Access?.Accounts.Select(static account => (account.Variable, account.Secret)) ?? []];
    }

    /// <summary>The account of proxy, dashboard and <c>mqadmin</c>; null when there is none.</summary>
    public AclCredentials? Nodes { get; }

    public IReadOnlyList<(string Name, string Value)> All { get; private set; }

    /// <summary>The variables that a node with ACL 2.0 needs.</summary>
    public IReadOnlyList<string> OfNodes { get; }

    /// <summary>The accounts of ACL 1.0 with variables in the place of their secrets; null with ACL 2.0, and without accounts.</summary>
    public static string? RulesOf(ClusterTopology topology) => topology.Access is { } access && !topology.Brokers[0].HasUsers
        ? AccountFiles.Rules(
            new($"${{{KeyVariable}}}", $"${{{SecretVariable}}}"),
            access.Accounts.Select(static account => account with { Secret = $"${{{account.Variable}}}" }))
        : null;

    /// <summary>Whether the variable belongs to the nodes, and to no account of a client.</summary>
    public static bool IsOfNodes(string variable) =>
        variable is KeyVariable or SecretVariable or SettingsVariable or FormerKeyVariable or FormerSecretVariable
        || variable.StartsWith(EarlierSecretPrefix, StringComparison.Ordinal);

    /// <summary>Compose reads <c>.env</c> by itself.</summary>
    public static string FileName(PublishTarget target) => target == PublishTarget.Compose ? ".env" : "secrets.env";

    /// <summary>Keeps the user's lines of Compose's <c>.env</c>. One may name the project, and with it the volumes.</summary>
    public static PublishedFile[] WithOwnVariables(string folder, PublishedFile[] files)
    {
        var name = FileName(PublishTarget.Compose);
        if (!File.Exists(Path.Combine(folder, name))) return files;
        var written = files.FirstOrDefault(file => file.Path == name);
        var generated = files.FirstOrDefault(static file => file.Path == FileName(PublishTarget.Hosts)) ?? written;
        var former = UserText.Read(Path.Combine(folder, name));
        var own = former.BytesOf(
            from line in former.Lines
            let variable = SecretsFile.NameOf(line)
            where variable is not (KeyVariable or SecretVariable or SettingsVariable or FormerKeyVariable or FormerSecretVariable)
                && !line.StartsWith(SecretsFile.PublishedMark, StringComparison.Ordinal)
                && !("\n" + generated?.Text).Contains($"\n{variable}=", StringComparison.Ordinal)
            select line);
        if (own.Length == 0) return files;
        return [.. files.Where(file => file.Path != name), new(name, written?.Text ?? "") { IsPrivate = true, KeptLines = own }];
    }

    /// <summary>
    /// Keeps the nodes' account from before its last change. The set-up signs with it until the brokers know the new one, and
    /// the restart that opens a cluster until none asks for it.
    /// </summary>
    /// <param name="former">The secrets of the earlier publish.</param>
    public void AddFormerAccount(IReadOnlyDictionary<string, string> former)
    {
        var hasChanged = former.TryGetValue(KeyVariable, out var present) && present != Nodes?.AccessKey;
        var key = hasChanged ? KeyVariable : FormerKeyVariable;
        var secret = hasChanged ? SecretVariable : FormerSecretVariable;
        if (former.TryGetValue(key, out var name) && former.TryGetValue(secret, out var value))
            All = [.. All, (FormerKeyVariable, name), (FormerSecretVariable, value)];

        var earlier = former.Where(static pair => pair.Key.StartsWith(EarlierSecretPrefix, StringComparison.Ordinal))
            .Select(static pair => (pair.Key, pair.Value)).ToList();
        if (hasChanged && former.TryGetValue(FormerSecretVariable, out var dropped))
            earlier.Add(($"{EarlierSecretPrefix}{earlier.Count + 1}", dropped));
        All = [.. All, .. earlier];
    }

    public PropertiesFile Strip(PropertiesFile conf) =>
        PropertiesFile.From(conf.Lines.Where(line => !IsSecret(line.Key)).Select(static line => KeyValuePair.Create(line.Key, line.Value)));

    public PublishedFile FileFor(PublishTarget target, string folder = "") =>
        new(folder + FileName(target), SecretsFile.Write(All, target)) { IsPrivate = true };

    private static AclCredentials? HandWrittenAccount(ClusterTopology topology)
    {
        if (topology.Brokers.FirstOrDefault(static one => one.HasUsers) is not { } broker) return null;
        var account = SuperUserOf(broker);
        if (account is null)
            throw Refusal("needs a super user in innerClientAuthenticationCredentials, as JSON with accessKey and secretKey");
        if ((account.AccessKey + account.SecretKey).Any(static c => c is < ' ' or > '~' or '"' or '\'' or '\\'))
            throw Refusal("has a super user with a quote, a backslash or a character outside ASCII, which an environment file can't hold");
        return account;

        RocketMQSettingException Refusal(string problem) =>
            new($"{broker.Name} keeps users, and {problem}; or use WithAuthentication instead");
    }

    /// <returns>Null when the broker's settings have none, or one that can't be read.</returns>
    private static AclCredentials? SuperUserOf(BrokerNode broker)
    {
        try
        {
            return AuthConf.ReadInnerCredentials(broker.Settings) ?? AuthConf.ReadFirstUser(broker.Settings);
        }
        catch (FastJsonException)
        {
            return null;
        }
    }

    private bool IsSecret(string key) => _fromParameters.Contains(key) || SecretKeys.Has(key);
}
