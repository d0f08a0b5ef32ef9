using System.Text;
using RocketAspire.Hosting;
using RocketAspire.Production.Deploying;
using RocketAspire.Production.Publishing;
using RocketAspire.TestSupport;

namespace RocketAspire.Publishing.Tests;

/// <summary>A folder that is published again and again.</summary>
public sealed class RenewedFolderTests : TemporaryFolderCase
{
    /// <summary>The comment "订单" in GBK.</summary>
    private static readonly byte[] GbkComment = [.. "# "u8, 0xB6, 0xA9, 0xB5, 0xA5, .. "\n"u8];

    private string Out => Folder["out/rocketmq"];

    [Fact]
    public void Publishing_again_replaces_its_own_files_and_keeps_those_of_the_user()
    {
        OutputFolder.Renew(Out, [new("a", "1"), new("conf/b", "1"), new("conf/gone", "1")]);
        File.WriteAllText(Path.Combine(Out, "conf/b"), "changed");
        File.WriteAllText(Path.Combine(Out, "conf/mine"), "mine");
        OutputFolder.Renew(Out, [new("a", "2"), new("conf/b", "2"), new("new", "2")]);
        Assert.Equal(
            [(".rocketaspire-files", "a\nconf/b\nnew\n"), ("a", "2"), ("conf/b", "2"), ("conf/mine", "mine"), ("new", "2")],
            Published.Files(Out)
        );
        Assert.Equal([Out], Directory.EnumerateFileSystemEntries(Folder["out"]));
    }

    [Fact]
    public void Another_kind_of_output_shows_neither_secrets_nor_the_users_private_files_to_git()
    {
        OutputFolder.Renew(Out, [new(".env", "SHOP_SECRET=1\n"), new(".gitignore", ".env\n")]);
        File.AppendAllText(Path.Combine(Out, ".env"), "MINE=1\n");
        File.AppendAllText(Path.Combine(Out, ".gitignore"), "mine.key\n");
        OutputFolder.Renew(Out, [new("secrets.env", "SHOP_SECRET=1\n"), new(".gitignore", "secrets.env\n")]);
        Assert.Equal("secrets.env\n.env\nmine.key\n", File.ReadAllText(Path.Combine(Out, ".gitignore")));
        Assert.Equal("MINE=1\n", File.ReadAllText(Path.Combine(Out, ".env")));
    }

    [Fact]
    public void A_new_file_never_replaces_one_that_the_user_added()
    {
        OutputFolder.Renew(Out, [new("a", "1")]);
        File.WriteAllText(Path.Combine(Out, "setup.sh"), "mine");
        var error = Assert.Throws<RocketMQSettingException>(() => OutputFolder.Renew(Out, [new("a", "2"), new("setup.sh", "2")]));
        Assert.Equal($"{Out}: no earlier publish wrote its setup.sh; nothing is overwritten: move this file", error.Message);
        Assert.Equal([(".rocketaspire-files", "a\n"), ("a", "1"), ("setup.sh", "mine")], Published.Files(Out));
    }

    [Fact]
    public void The_users_variables_for_Compose_stay_when_secrets_come_and_go()
    {
        var file = Path.Combine(Out, ".env");
        OutputFolder.Renew(Out, [new("a", "1")]);
        File.WriteAllText(file, "COMPOSE_PROJECT_NAME=shop\r\nPAY_SERVICE_SECRET=2\r\n");
        OutputFolder.Renew(Out, [new(".env", "ROCKETMQ_NODES_SECRET=1\n")]);
        Assert.Equal("ROCKETMQ_NODES_SECRET=1\nCOMPOSE_PROJECT_NAME=shop\nPAY_SERVICE_SECRET=2\n", File.ReadAllText(file));
        OutputFolder.Renew(Out, [new("a", "1")]);
        Assert.Equal("COMPOSE_PROJECT_NAME=shop\nPAY_SERVICE_SECRET=2\n", File.ReadAllText(file));
    }

    [Theory]
    [InlineData(".env")]
    [InlineData(".gitignore")]
    [InlineData(".gitattributes")]
    public void The_users_comment_in_GBK_keeps_its_bytes(string name)
    {
        var file = Path.Combine(Out, name);
        OutputFolder.Renew(Out, [new("a", "1")]);
        File.WriteAllBytes(file, GbkComment);
        OutputFolder.Renew(Out, [new(name, "OURS=é\n")]);
        byte[] expected = [.. "OURS=é\n"u8, .. GbkComment];
        Assert.Equal(expected, File.ReadAllBytes(file));
    }

    [Fact]
    public void Added_ignore_rules_keep_the_bytes_of_a_comment_in_GBK()
    {
        File.WriteAllBytes(Folder[".gitignore"], GbkComment);
        IgnoreRules.ForServiceSecrets(Folder["rocketmq"]);
        byte[] expected = [.. GbkComment, .. ".env.*\nvalues.*.yaml\n"u8];
        Assert.Equal(expected, File.ReadAllBytes(Folder[".gitignore"]));
    }

    [Fact]
    public void An_ignore_file_in_UTF16_becomes_one_that_git_reads()
    {
        File.WriteAllText(Folder[".gitignore"], "# 订单\n", Encoding.Unicode);
        IgnoreRules.ForServiceSecrets(Folder["rocketmq"]);
        Assert.Equal("# 订单\n.env.*\nvalues.*.yaml\n"u8.ToArray(), File.ReadAllBytes(Folder[".gitignore"]));
    }

    [Fact]
    public void A_renewal_that_fails_half_way_leaves_the_former_files()
    {
        OutputFolder.Renew(Out, [new("a", "1")]);
        // The second file needs a folder where the first one lies.
        var error = Assert.Throws<RocketMQSettingException>(() => OutputFolder.Renew(Out, [new("a", "2"), new("a/b", "2")]));
        Assert.StartsWith($"{Out}: can't be written: ", error.Message, StringComparison.Ordinal);
        Assert.Equal([(".rocketaspire-files", "a\n"), ("a", "1")], Published.Files(Out));
        Assert.Equal([Out], Directory.EnumerateFileSystemEntries(Folder["out"]));
    }
}
