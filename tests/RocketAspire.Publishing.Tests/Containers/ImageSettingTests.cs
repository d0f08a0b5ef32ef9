using RocketAspire.TestSupport;

namespace RocketAspire.Publishing.Tests.Containers;

/// <summary>Images and heaps of what is published are those that were asked for.</summary>
public sealed class ImageSettingTests : TemporaryFolderCase
{
    [Theory]
    [InlineData("compose")]
    [InlineData("kubernetes")]
    public void Image_tag_registry_and_heap_are_written_where_nodes_run(string target)
    {
        Published.To(
            Folder["out"],
            [
                "--publish",
                target,
                "--image",
                "team/mq",
                "--image-tag",
                "7",
                "--image-registry",
                "registry.example",
                "--heap",
                "-Xms1g -Xmx2g",
            ]
        );
        var text = string.Concat(Published.Files(Folder["out"]).Select(static f => f.Text));
        Assert.Contains("image: registry.example/team/mq:7", text, StringComparison.Ordinal);
        Assert.Contains("image: registry.example/apacherocketmq/rocketmq-dashboard:", text, StringComparison.Ordinal);
        Assert.Contains("-Xms1g -Xmx2g", text, StringComparison.Ordinal);
        Assert.DoesNotContain("/apache/rocketmq:", text, StringComparison.Ordinal);
        Assert.DoesNotContain("-Xmx512m", text, StringComparison.Ordinal);
    }

    [Fact]
    public void Without_settings_it_is_the_pinned_release_of_Apaches()
    {
        Published.To(Folder["out"], ["--publish", "kubernetes"]);
        Assert.Contains(Published.Files(Folder["out"]), static f =>
            f.Text.Contains("image: docker.io/apache/rocketmq:5.5.0", StringComparison.Ordinal)
        );
    }
}
