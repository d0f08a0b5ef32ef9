using RocketAspire.Hosting.Engines.Containers;
using RocketAspire.TestSupport;

namespace RocketAspire.Containers.Long.Tests;

/// <summary>Who owns the files that a container writes to a folder of this machine.</summary>
public sealed class DataOwnerTests : TemporaryFolderCase
{
    [Theory]
    [InlineData("4711:4712")]
    [InlineData("0:0")]
    public async Task A_node_runs_as_the_owner_of_its_script_and_takes_over_the_store_of_the_images_user(string owner)
    {
        OurImage.Need();
        var (name, text) = StartFiles.OwnerFile();
        // Only the owner may enter the home folder, as in Apache's images. The link must not pass the change on.
        var script = $"""
            printf %s "$0" >/tmp/{name} && chown {owner} /tmp/{name} && cd /home/rocketmq && chmod 700 . &&
            touch store/old /tmp/outside && ln -s /tmp/outside store/link && chown -hR 3000:3000 store /tmp/outside &&
            exec sh /tmp/{name} sh -c 'cd && touch settings store/new && echo $$ $(stat -c %u:%g store/old store/new /tmp/outside)'
            """;

        var output = await OurImage.DoneAsync(
            "run", "--rm", "--no-healthcheck", "--network", "none", "--user", "0:0", OurImage.Name, "sh", "-c", script, text);

        // Process 1 gets the signal of a stop.
        Assert.Equal($"1 {owner} {owner} 3000:3000", output.Trim());
    }

    [Fact]
    public async Task Containers_change_their_user_when_the_images_user_can_not_read_a_private_file()
    {
        OurImage.Need();
        var program = ContainerProgram.Find(null);
        Assert.SkipUnless(program.IsLocal, "the file sharing of a virtual machine may admit each user");
        var files = new StartFiles(program);

        Assert.Null(await files.ChooseUserAsync(Folder.Path, "namesrv-1", OurImage.Name, [], Ct));

        Assert.Equal(["sh", "/etc/rocketmq/as-owner.sh", "sh"], files.Command("mqnamesrv", "-c", "namesrv-1.conf")[..3]);
        Assert.Contains("0:0", ClusterContainers.ConfigOptions(files, Folder.Path, "namesrv-1"));
    }
}
