using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting;
using RocketAspire.Hosting.Publishing;
using RocketAspire.Production.Publishing.Containers;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Production.Publishing;

/// <summary>
/// Brings the plan's <c>tls.*</c> settings and their files to all nodes. Apache ignores these keys in a node's own file, and reads them
/// only from options of the JVM and from a file that such an option names.
/// </summary>
internal sealed class PublishedTls
{
    public const string SettingsName = "tls.properties";
    public const string ScriptName = "tls.sh";
    public const string FolderName = "tls";

    /// <summary>Where nodes find the certificates, on hosts and in containers.</summary>
    public const string Folder = ContainerFiles.ConfigFolder + "/" + FolderName;

    private const string Prefix = "tls.";

    private readonly SortedDictionary<string, string> _settings = new(StringComparer.Ordinal);
    private readonly List<PublishedFile> _files = [];

    /// <summary>With the paths that the nodes use.</summary>
    public IEnumerable<KeyValuePair<string, string>> Settings => _settings;

    /// <summary>Certificates and keys, by their names in <see cref="Folder"/>.</summary>
    public IReadOnlyList<PublishedFile> Files => _files;

    public bool IsEnforced => IsEnforcedBy(PropertiesFile.From(_settings));

    /// <summary>Whether nodes and their tools speak TLS to each other.</summary>
    public bool IsSpoken => IsSpokenBy(PropertiesFile.From(_settings));

    /// <summary>Whether clients must present a certificate.</summary>
    public bool DemandsCertificates => _settings.GetValueOrDefault(TlsConf.ServerNeedClientAuth.Name) == "require";

    /// <summary>Null when each node makes a certificate of its own.</summary>
    public (string Certificate, string Key)? Server =>
        _settings.GetValueOrDefault(TlsConf.TestMode.Name) == "false" && _settings.TryGetValue(TlsConf.ServerCertPath.Name, out var path)
            ? (path, _settings[TlsConf.ServerKeyPath.Name])
            : null;

    /// <summary>The settings and certificates without the keys.</summary>
    public string PublicText => PropertiesFile.Write(_settings) + string.Concat(_files.Where(static file => !file.IsPrivate));

    /// <summary>The files that each start script finds beside itself.</summary>
    public IEnumerable<(string Name, string Text)> Scripts =>
    [
        (SettingsName, PropertiesFile.Write(_settings)),
        (ScriptName, $$"""
            # shellcheck shell=sh
            # Apache RocketMQ takes the settings of TLS only from options of the JVM.
            JAVA_OPT="${JAVA_OPT:-} -Dtls.config.file=${PREFIX:-}{{ContainerFiles.ConfigFolder}}/{{SettingsName}} -Dtls.enable={{(IsSpoken ? "true" : "false")}}"
            export JAVA_OPT="$JAVA_OPT -Dtls.server.mode={{_settings.GetValueOrDefault(TlsConf.ServerMode.Name, "permissive")}}"

            """.ReplaceLineEndings("\n")),
    ];

    public static bool IsEnforcedBy(PropertiesFile settings) => Is(settings, TlsConf.ServerMode, "enforcing");

    public static bool IsSpokenBy(PropertiesFile settings) =>
        IsEnforcedBy(settings) || Is(settings, TlsConf.Enable, "true") || Is(settings, TlsConf.UseTls, "true");

    /// <returns>Null when the plan says nothing of TLS.</returns>
    /// <exception cref="RocketMQSettingException">Published nodes would lack the protection that the settings ask for.</exception>
    public static PublishedTls? Of(ClusterPlan plan, PublishRequest request)
    {
        var (tls, given) = (new PublishedTls(), plan.Settings.Where(IsOfTls).ToList());
        if (given.Count == 0) return null;
        foreach (var (broker, key, value) in given)
        {
            var why = WhyRefused(broker, key, value);
            if (why is not null) throw new RocketMQSettingException($"{key}: {why}");
            tls._settings[key] = key.EndsWith("Path", StringComparison.Ordinal) ? value : value.ToLowerInvariant();
        }

        if (tls._settings.ContainsKey(TlsConf.ServerCertPath.Name)) tls._settings.TryAdd(TlsConf.TestMode.Name, "false");
        if (TlsSettings.Read(tls._settings.GetValueOrDefault, out var problem) is null) throw new RocketMQSettingException(problem!);
        if (tls.DemandsCertificates && tls.MissingForClients() is { } missing)
        {
            throw new RocketMQSettingException(
                $"{TlsConf.ServerNeedClientAuth.Name}: also needs {missing}, or it protects nothing or stops the nodes");
        }

        if (tls.IsEnforced && request.Release?.Major == 4 && plan.Groups.Any(static group => group is DLedgerGroup))
            throw new RocketMQSettingException($"{TlsConf.ServerMode.Name}: DLedger nodes of RocketMQ 4 can't speak TLS; use permissive");
        foreach (var key in tls._settings.Keys.Where(static key => key.EndsWith("Path", StringComparison.Ordinal)).ToList())
            tls.TakeFile(key, request.Target);
        tls.CheckPair("server");
        tls.CheckPair("client");
        return tls;
    }

    /// <summary>Gives the brokers the published paths. Our own nodes read these lines.</summary>
    public ClusterPlan AddTo(ClusterPlan plan) => plan with
    {
        Settings =
        [
            .. plan.Settings.Where(static setting => !IsOfTls(setting)),
            .. _settings.Select(static pair => new BrokerSetting(null, pair.Key, pair.Value)),
        ],
    };

    public NameServerNode AddTo(NameServerNode node) => new(node.Name, node.Host,
        PropertiesFile.From(node.Conf.Lines.Select(static line => KeyValuePair.Create(line.Key, line.Value)).Concat(_settings)));

    private static string? WhyRefused(string? broker, string key, string value)
    {
        if (broker is not null) return $"all published nodes share the settings of TLS, so set it without the node {broker}";
        if (key == TlsConf.ConfigFile.Name) return "publishing writes this file; give its lines with WithBrokerSetting";
        if (key.EndsWith("Password", StringComparison.Ordinal)) return "give a key without a password; the folder keeps it private";
        return TlsConf.Find(key)?.Check(value);
    }

    private static bool IsOfTls(BrokerSetting setting) =>
        setting.Key.StartsWith(Prefix, StringComparison.Ordinal) || setting.Key == TlsConf.UseTls.Name;

    private static bool Is(PropertiesFile settings, BrokerConfKey key, string value) =>
        value.Equals(settings.Get(key.Name)?.Trim(), StringComparison.OrdinalIgnoreCase);

    /// <summary>Netty reads only keys of the form PKCS #8.</summary>
    private static string AsPkcs8(string text)
    {
        using AsymmetricAlgorithm key = text.Contains("BEGIN EC ", StringComparison.Ordinal) ? ECDsa.Create() : RSA.Create();
        if (text.Contains("BEGIN PRIVATE KEY", StringComparison.Ordinal)) return text;
        key.ImportFromPem(text);
        return key.ExportPkcs8PrivateKeyPem() + "\n";
    }

    /// <summary>Without these, Apache accepts any certificate, or the nodes have none for each other.</summary>
    private string? MissingForClients() =>
        Server is null ? TlsConf.ServerCertPath.Name
        : _settings.GetValueOrDefault(TlsConf.ServerAuthClient.Name) != "true" ? TlsConf.ServerAuthClient.Name + "=true"
        : ((BrokerConfKey[])[TlsConf.ServerTrustCertPath, TlsConf.ClientCertPath, TlsConf.ClientKeyPath])
            .FirstOrDefault(key => !_settings.ContainsKey(key.Name))?.Name;

    /// <summary>A path that this machine lacks is taken for a file that each host has.</summary>
    private void TakeFile(string key, PublishTarget target)
    {
        var (path, isKey) = (_settings[key], key.EndsWith("keyPath", StringComparison.Ordinal));
        if (!File.Exists(path))
        {
            if (target == PublishTarget.Hosts && path.StartsWith('/')) return;
            throw new RocketMQSettingException($"{key}: there is no file {Path.GetFullPath(path)}");
        }

        try
        {
            var text = Records.FormerFolder.ReadText(path);
            if (!isKey && !text.Contains("BEGIN CERTIFICATE", StringComparison.Ordinal))
                throw new CryptographicException("it has no certificate");
            _files.Add(
                new(NameOf(key), isKey ? AsPkcs8(text) : text) { IsPrivate = text.Contains("PRIVATE KEY", StringComparison.Ordinal) });
            _settings[key] = $"{Folder}/{NameOf(key)}";
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException or IOException or UnauthorizedAccessException)
        {
            throw new RocketMQSettingException($"{key}: {path} is no PEM file without a password: {e.Message.ReplaceLineEndings(" ")}");
        }
    }

    /// <summary><c>tls.server.keyPath</c> gives <c>server.key.pem</c>.</summary>
    private static string NameOf(string key) => key[Prefix.Length..^"Path".Length] + ".pem";

    private void CheckPair(string side)
    {
        var (certificate, key) = ($"{Prefix}{side}.certPath", $"{Prefix}{side}.keyPath");
        if (_files.Find(file => file.Path == NameOf(certificate)) is not { } first) return;
        if (_files.Find(file => file.Path == NameOf(key)) is not { } second) return;
        try
        {
            X509Certificate2.CreateFromPem(first.Text, second.Text).Dispose();
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException)
        {
            throw new RocketMQSettingException($"{key}: this is not the key of the first certificate in {certificate}");
        }
    }
}
