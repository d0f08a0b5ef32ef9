using System.Net;
using RocketAspire.Broker.AclV1;
using RocketAspire.Broker.Settings;
using RocketAspire.Client;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Broker.Tests.AclV1;

/// <summary>The files of rules: read again when they change, and never given up for broken ones.</summary>
public sealed class AclFileTests : IAsyncDisposable
{
    private static readonly IPAddress Stranger = IPAddress.Parse("1.2.3.4");

    private readonly TemporaryFolder _folder = new();
    private readonly CollectedLogs _logs = new();
    private AclV1Store? _store;

    private string DefaultFile => _folder["conf/plain_acl.yml"];

    public async ValueTask DisposeAsync()
    {
        if (_store is not null) await _store.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    public async Task A_changed_file_is_read_again_and_a_broken_one_keeps_the_old_rules_and_is_told_by_name()
    {
        var store = Open(AclRulesTests.Rules);
        Assert.True(Passes(store, "RocketMQ", "12345678"));

        File.WriteAllText(DefaultFile, AclRulesTests.Rules.Replace("12345678", "another one", StringComparison.Ordinal));
        await Eventually.TrueAsync("the new secret to count", () => Passes(store, "RocketMQ", "another one"));
        Assert.False(Passes(store, "RocketMQ", "12345678"));

        foreach (
            var broken in (string[])
                [
                    "accounts: [",
                    "- a list",
                    "accounts:\n - accessKey: short\n   secretKey: 12345678",
                    "globalWhiteRemoteAddresses:\n - 300.1.1.1",
                    "",
                    "accounts: 7",
                ]
        )
        {
            _logs.Clear();
            File.WriteAllText(DefaultFile, broken);
            await Eventually.TrueAsync($"'{broken}' to be told", () => _logs.Contains(DefaultFile));
            Assert.True(Passes(store, "RocketMQ", "another one"), broken);
            Assert.False(Passes(store, "short", "12345678"));
        }
    }

    [Fact]
    public void A_file_counts_while_its_editor_keeps_it_open()
    {
        Directory.CreateDirectory(_folder["conf/acl"]);
        using var editor = new FileStream(_folder["conf/acl/team.yml"], FileMode.CreateNew, FileAccess.Write, FileShare.Read);
        editor.Write("accounts:\n- {accessKey: teamone, secretKey: teamsecret, defaultTopicPerm: PUB}\n"u8);
        editor.Flush();

        var store = Open(AclRulesTests.Rules);

        Assert.True(Passes(store, "teamone", "teamsecret"));
    }

    [Fact]
    public void On_Windows_a_change_is_refused_while_an_editor_writes_the_file()
    {
        var store = Open(AclRulesTests.Rules);
        using var editor = new FileStream(DefaultFile, FileMode.Truncate, FileAccess.Write, FileShare.Read | FileShare.Delete);

        var refusal = Record.Exception(() => store.UpdateWhiteAddresses(["10.0.0.1"], path: null));

        Assert.Equal(OperatingSystem.IsWindows(), refusal is AclV1Exception { IsReadFailure: true });
    }

    [Fact]
    public async Task Files_of_the_folder_count_too_and_their_accounts_go_with_them()
    {
        var store = Open(AclRulesTests.Rules);
        Directory.CreateDirectory(_folder["conf/acl/team"]);
        File.WriteAllText(
            _folder["conf/acl/team/more.yaml"],
            "accounts:\n- {accessKey: teamone, secretKey: teamsecret, defaultTopicPerm: PUB}\n- {accessKey: RocketMQ, secretKey: of the "
                + "folder}\n"
        );
        File.WriteAllText(_folder["conf/acl/tools.yml"], "accessKey: teamtwo\nsecretKey: 12345678\n");
        await Eventually.TrueAsync("the new file to count", () => Passes(store, "teamone", "teamsecret"));
        // The folder's files come first, as with Apache's broker.
        Assert.True(Passes(store, "RocketMQ", "of the folder"));
        Assert.True(_logs.Contains("RocketMQ stands in more than one place"));

        File.Delete(_folder["conf/acl/team/more.yaml"]);
        await Eventually.TrueAsync("the deleted file to count no more", () => !Passes(store, "teamone", "teamsecret"));
        Assert.True(Passes(store, "RocketMQ", "12345678"));
    }

    [Fact]
    public async Task Accounts_and_white_addresses_that_are_changed_stay_changed()
    {
        var store = Open(AclRulesTests.Rules);
        store.Update(
            new AclV1AccountConfig
            {
                AccessKey = "brandnew",
                SecretKey = "0123456789",
                DefaultTopicPerm = "PUB",
                TopicPerms = ["a=PUB|SUB"],
                GroupPerms = ["g=SUB"],
            }
        );
        store.Update(
            new AclV1AccountConfig
            {
                AccessKey = "RocketMQ",
                SecretKey = "changed it",
                Admin = true,
            }
        );
        Assert.True(store.UpdateWhiteAddresses(["10.0.0.1", "10.0.1.*"], null));
        Assert.True(store.Delete("rocketmq2"));
        Assert.False(store.Delete("rocketmq2"));
        Assert.False(store.UpdateWhiteAddresses(["10.0.0.1"], _folder["elsewhere.yml"]));
        Assert.Equal(4, store.Rules.Files[0].Version.Counter);
        Check(store);

        await store.DisposeAsync();
        _store = AclV1Store.Open(Options(), TimeProvider.System, _logs);
        Assert.Equal(4, _store.Rules.Files[0].Version.Counter);
        Check(_store);
        if (!OperatingSystem.IsWindows()) Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(DefaultFile));
        Assert.Equal(["plain_acl.yml", "plain_acl.yml.bak"], Directory.GetFiles(_folder["conf"]).Select(Path.GetFileName).Order());

        static void Check(AclV1Store store)
        {
            Assert.True(Passes(store, "brandnew", "0123456789"));
            Assert.True(Passes(store, "RocketMQ", "changed it", RequestCode.UpdateBrokerConfig));
            Assert.False(Passes(store, "rocketmq2", "a secret"));
            Assert.Null(store.Rules.Refuse(RemotingCommand.CreateRequest(1), IPAddress.Parse("10.0.1.9")));
            Assert.NotNull(store.Rules.Refuse(RemotingCommand.CreateRequest(1), IPAddress.Parse("10.10.103.9")));
        }
    }

    [Fact]
    public void Wrong_accounts_are_refused_and_change_nothing()
    {
        var store = Open(AclRulesTests.Rules);
        var before = File.ReadAllText(DefaultFile);
        AclV1AccountConfig[] wrong =
        [
            new() { AccessKey = "short", SecretKey = "12345678" },
            new() { AccessKey = "longenough" },
            new() { AccessKey = "longenough", SecretKey = "12345678", TopicPerms = ["noperm"] },
            new() { AccessKey = "longenough", SecretKey = "12345678", GroupPerms = ["g=ALL"] },
            new() { AccessKey = "longenough", SecretKey = "12345678", WhiteRemoteAddress = "nowhere" },
        ];
        foreach (var account in wrong) Assert.Throws<AclV1Exception>(() => store.Update(account));
        Assert.Throws<AclV1Exception>(() => store.UpdateWhiteAddresses(["300.0.0.1"], null));
        Assert.Equal(before, File.ReadAllText(DefaultFile));
    }

    [Fact]
    public async Task Without_a_file_everybody_is_refused_and_the_first_account_makes_it()
    {
        Directory.CreateDirectory(_folder["conf"]);
        await using var store = AclV1Store.Open(Options(), TimeProvider.System, _logs);
        Assert.True(_logs.Contains(DefaultFile));
        Assert.NotNull(store.Rules.Refuse(RemotingCommand.CreateRequest(1), IPAddress.Loopback));
        store.Update(new AclV1AccountConfig { AccessKey = "brandnew", SecretKey = "0123456789" });
        Assert.True(Passes(store, "brandnew", "0123456789"));
    }

    [Fact]
    public void A_start_with_a_broken_file_ends_with_its_name()
    {
        Directory.CreateDirectory(_folder["conf"]);
        File.WriteAllText(DefaultFile, "accounts: [");
        var error = Assert.Throws<InvalidDataException>(() => AclV1Store.Open(Options(), TimeProvider.System, _logs));
        Assert.StartsWith(DefaultFile, error.Message, StringComparison.Ordinal);
        Assert.DoesNotContain('\n', error.Message);
    }

    [Theory]
    [InlineData("emptied")]
    [InlineData("zeroed")]
    public async Task A_damaged_file_is_replaced_by_the_copy_of_what_the_broker_wrote(string damage)
    {
        var store = Open(AclRulesTests.Rules);
        store.Update(new AclV1AccountConfig { AccessKey = "brandnew", SecretKey = "0123456789" });
        await store.DisposeAsync();
        var content = File.ReadAllBytes(DefaultFile);
        File.WriteAllBytes(DefaultFile, damage == "emptied" ? [] : [.. content[..20], .. new byte[content.Length - 20]]);

        _store = AclV1Store.Open(Options(), TimeProvider.System, _logs);
        Assert.True(Passes(_store, "brandnew", "0123456789"));
        Assert.True(Passes(_store, "RocketMQ", "12345678"));
        Assert.Equal(content, File.ReadAllBytes(DefaultFile));
        Assert.True(_logs.Contains(DefaultFile + ".damaged"));
    }

    [Theory]
    [InlineData("missing", "the file is missing, and its copy")]
    [InlineData("cut", "the file ends in the middle of its copy")]
    public async Task A_start_that_could_lack_accounts_ends_with_the_way_out(string damage, string reason)
    {
        var store = Open(AclRulesTests.Rules);
        store.Update(new AclV1AccountConfig { AccessKey = "brandnew", SecretKey = "0123456789" });
        await store.DisposeAsync();
        if (damage == "missing") File.Delete(DefaultFile);
        else File.WriteAllBytes(DefaultFile, File.ReadAllBytes(DefaultFile)[..^5]);

        var error = Assert.Throws<InvalidDataException>(() => AclV1Store.Open(Options(), TimeProvider.System, _logs));
        Assert.StartsWith($"{DefaultFile}: {reason} {DefaultFile}.bak", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_account_that_an_administrator_removed_does_not_come_back_from_the_copy()
    {
        var store = Open(AclRulesTests.Rules);
        store.Update(new AclV1AccountConfig { AccessKey = "brandnew", SecretKey = "0123456789" });
        File.WriteAllText(DefaultFile, AclRulesTests.Rules);
        await Eventually.TrueAsync("the account to be gone", () => !Passes(store, "brandnew", "0123456789"));
        await store.DisposeAsync();
        File.WriteAllBytes(DefaultFile, []);

        _store = AclV1Store.Open(Options(), TimeProvider.System, _logs);
        Assert.True(Passes(_store, "RocketMQ", "12345678"));
        Assert.False(Passes(_store, "brandnew", "0123456789"));
    }

    [Fact]
    public async Task A_file_that_its_editor_still_had_open_is_read_when_it_is_closed()
    {
        var time = new ManualTimeProvider();
        await Open(AclRulesTests.Rules).DisposeAsync();
        _store = AclV1Store.Open(Options(), time, _logs);
        using (var editor = new StreamWriter(new FileStream(DefaultFile, FileMode.Create, FileAccess.Write, FileShare.None)))
        {
            editor.Write(AclRulesTests.Rules.Replace("12345678", "another one", StringComparison.Ordinal));
            editor.Flush();
            time.Advance(TimeSpan.FromSeconds(1));
            Assert.True(Passes(_store, "RocketMQ", "12345678"));
        }

        time.Advance(TimeSpan.FromSeconds(1));
        Assert.True(Passes(_store, "RocketMQ", "another one"));
    }

    [Fact]
    public void The_rules_lie_in_conf_of_the_home_or_beside_the_settings_file()
    {
        Assert.Equal(
            At("/opt/mq/conf/plain_acl.yml", "/opt/mq/conf/acl"),
            Locate("", "/etc/x/broker.conf", ("ROCKETMQ_HOME", "/opt/mq"))
        );
        Assert.Equal(
            At("/srv/conf/plain_acl.yml", "/srv/conf/acl"),
            Locate("rocketmqHome=/srv", "/etc/x/broker.conf", ("ROCKETMQ_HOME", "/opt/mq"))
        );
        Assert.Equal(
            At("/opt/mq/conf/own.yml", "/opt/mq/conf/acl"),
            Locate("", null, ("ROCKETMQ_HOME", "/opt/mq"), ("rocketmq.acl.plain.file", "/conf/own.yml"))
        );
        Assert.Equal(At("/etc/x/plain_acl.yml", "/etc/x/acl"), Locate("", "/etc/x/broker.conf"));
        Assert.Null(Locate("", null));

        static AclOptions At(string file, string folder) => new(Path.GetFullPath(file), Path.GetFullPath(folder));
    }

    private static AclOptions? Locate(string file, string? path, params (string Name, string Value)[] environment) =>
        AclOptions.Locate(PropertiesFile.Parse(System.Text.Encoding.ASCII.GetBytes(file)), path, name =>
            environment.FirstOrDefault(pair => pair.Name == name).Value
        );

    private AclOptions Options() => new(DefaultFile, _folder["conf/acl"]) { WatchInterval = TimeSpan.FromMilliseconds(20) };

    private AclV1Store Open(string rules)
    {
        Directory.CreateDirectory(_folder["conf"]);
        File.WriteAllText(DefaultFile, rules);
        if (!OperatingSystem.IsWindows()) File.SetUnixFileMode(DefaultFile, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        return _store = AclV1Store.Open(Options(), TimeProvider.System, _logs);
    }

    private static bool Passes(AclV1Store store, string accessKey, string secretKey, int code = RequestCode.GetMaxOffset)
    {
        var request = RemotingCommand.CreateRequest(code);
        new AclCredentials(accessKey, secretKey).Sign(request);
        return store.Rules.Refuse(request, Stranger) is null;
    }
}
