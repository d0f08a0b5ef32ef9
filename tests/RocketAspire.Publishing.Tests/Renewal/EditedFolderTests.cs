using System.Text.RegularExpressions;
using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting;
using RocketAspire.Production.Publishing;
using static RocketAspire.Publishing.Tests.Renewal.PlanPublisher;

namespace RocketAspire.Publishing.Tests.Renewal;

/// <summary>A publish into a folder whose files were edited or damaged follows the edit or refuses it, and never guesses.</summary>
public sealed class EditedFolderTests : FolderCase
{
    private const string Administrator = "ROCKETMQ_ADMINISTRATOR_SECRET";

    [Theory]
    [InlineData("compose", ".env")]
    [InlineData("kubernetes", "secrets.env")]
    [InlineData("hosts --hosts 10.0.0.1,10.0.0.2", "secrets.env")]
    public void An_edited_secret_is_a_change_and_the_former_one_stays_for_the_set_up(string kind, string file)
    {
        PublishWithAccounts(kind);
        var before = SecretsFile.Read(Out);
        Edit(file, $"(?m)^({PublishedSecrets.SecretVariable}|{Administrator})=.*", "$1=an-edited-secret");

        var summary = PublishWithAccounts(kind);

        var after = SecretsFile.Read(Out);
        Assert.Contains("the secret " + Administrator, summary);
        Assert.Equal("an-edited-secret", after[PublishedSecrets.SecretVariable]);
        Assert.Equal(before[PublishedSecrets.KeyVariable], after[PublishedSecrets.FormerKeyVariable]);
        Assert.Equal(before[PublishedSecrets.SecretVariable], after[PublishedSecrets.FormerSecretVariable]);
        Assert.Contains("nothing changes", PublishWithAccounts(kind));
    }

    [Theory]
    [InlineData("compose", ".env", "$1={0}")]
    [InlineData("compose", ".env", "$0\n$1={0}")]
    [InlineData("hosts --hosts 10.0.0.1,10.0.0.2", "10.0.0.2/secrets.env", "$1={0}")]
    public void Edits_without_a_deployment_between_them_keep_the_first_secret(string kind, string file, string edit)
    {
        PublishWithAccounts(kind);
        var first = SecretsFile.Read(Out)[PublishedSecrets.SecretVariable];

        foreach (var secret in (string[])["the-second-secret", "the-third-secret", "the-fourth-secret"])
        {
            Edit(file, $"(?m)^({PublishedSecrets.SecretVariable})=.*", edit.Replace("{0}", secret, StringComparison.Ordinal));
            PublishWithAccounts(kind);
        }

        Assert.Equal(
            [first, "the-second-secret", "the-third-secret", "the-fourth-secret"],
            ((string[])["EARLIER_NODES_SECRET_1", "EARLIER_NODES_SECRET_2", "FORMER_NODES_SECRET", "NODES_SECRET"])
                .Select(name => SecretsFile.Read(Out)["ROCKETMQ_" + name]));
        Assert.Contains("nothing changes", PublishWithAccounts(kind));
    }

    [Theory]
    [InlineData("$1=$2 # ask the platform team")]
    [InlineData("export $1=\"$2\"")]
    [InlineData("$1='$2'\r")]
    public void Another_spelling_of_a_line_changes_no_secret(string spelling)
    {
        PublishWithAccounts("compose");
        var files = Published.Files(Out);
        Edit(".env", @"(?m)^(\w+)=(.*)", spelling);

        Assert.Contains("nothing changes", PublishWithAccounts("compose"));
        Assert.Equal(files, Published.Files(Out));
    }

    [Fact]
    public void An_edit_of_the_nodes_secret_in_a_file_without_the_copy_is_refused()
    {
        PublishWithAccounts("compose");
        Edit(".env", "(?m)^#.*\n", "");
        Edit(".env", $"(?m)^({PublishedSecrets.SecretVariable})=.*", "$1=an-edited-secret");

        var refusal = Assert.Throws<RocketMQSettingException>(() => PublishWithAccounts("compose"));

        Assert.Contains("the secret that the brokers still have", refusal.Message);
    }

    [Theory]
    [InlineData(@"(?s)- name: broker-b\n.*", "", "cut short")]
    [InlineData("release: .*", "release: 5.3", "release: no publish writes this value")]
    [InlineData("heap: .*", "heap: 8g", "heap: no publish writes this value")]
    [InlineData("name: broker-b\n", "name: broker$$(b)\n", "name: no publish writes this value")]
    public void A_record_that_no_publish_wrote_is_refused(string pattern, string replacement, string words)
    {
        var publisher = new PlanPublisher(Out, "hosts");
        publisher.Publish(Usual, "image-tag=5.3.3", "heap=-Xmx3g");
        Edit("rocketmq-record.yml", pattern, replacement);

        Assert.Contains(words, publisher.Refusal(Usual));
    }

    [Fact]
    public void A_heap_that_a_shell_would_expand_is_refused() => Assert.Contains("--heap", Assert.Throws<RocketMQSettingException>(
        () => new PlanPublisher(Out, "hosts").Publish(Usual, "heap=-Xmx1g -XX:HeapDumpPath=$HOME")).Message);

    [Fact]
    public void The_shared_disruption_budget_keeps_its_name_when_another_group_comes_first()
    {
        var publisher = new PlanPublisher(Out, "kubernetes");
        publisher.Publish(Usual);

        publisher.Publish(Usual with { Groups = [new MasterSlaveGroup("broker-c", 1, Replication.Sync), .. Usual.Groups] });

        var withBudget = Published.Files(Out).Where(static file => file.Path.StartsWith("broker-", StringComparison.Ordinal)
            && file.Text.Contains("PodDisruptionBudget", StringComparison.Ordinal));
        Assert.Equal("broker-a.yaml", Assert.Single(withBudget).Path);
    }

    private string PublishWithAccounts(string kind) => PublishAs(kind, static cluster => cluster.WithAuthentication());

    private void Edit(string file, string pattern, string replacement)
    {
        var text = File.ReadAllText(Path.Combine(Out, file));
        Assert.Matches(pattern, text);
        File.WriteAllText(Path.Combine(Out, file), Regex.Replace(text, pattern, replacement));
    }
}
