using RocketAspire.Hosting;
using RocketAspire.TestSupport;

namespace RocketAspire.Publishing.Tests;

/// <summary>Each test publishes into a folder of its own.</summary>
public abstract class FolderCase : TemporaryFolderCase
{
    public static TheoryData<string> Kinds => ["hosts", "compose", "kubernetes"];

    public static TheoryData<string> Targets => ["compose", "kubernetes", "hosts --hosts 10.0.0.1,10.0.0.2"];

    private protected string Out => Folder["out"];

    /// <param name="target">The kind of output and further switches, separated by blanks.</param>
    private protected string PublishAs(string target, Action<IResourceBuilder<RocketMQClusterResource>>? shape = null) =>
        Published.To(Out, ["--publish", .. target.Split(' ')], shape);

    private protected string RefusalOf(string target, Action<IResourceBuilder<RocketMQClusterResource>>? shape = null) =>
        Assert.Throws<RocketMQSettingException>(() => PublishAs(target, shape)).Message;
}
