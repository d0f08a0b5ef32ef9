using RocketAspire.EarlierReleases.Tests.Published;
using RocketAspire.TestSupport;

namespace RocketAspire.EarlierReleases.Long.Tests.Recording;

public sealed class PublishedFolderRecorder
{
    [Fact(Explicit = true)]
    public async Task Record_published_folders()
    {
        Releases.RequireBuildInCheckout();
        using var output = new TemporaryFolder();
        foreach (var kind in PublishedFolderTests.Kinds)
        {
            await PublishedShop.PublishAsync(kind, output[kind], PublishedShop.Secrets);
            await Archive.PackAsync(output[$"{kind}/{PublishedShop.Cluster}"], PublishedFolderTests.PathOf(Releases.Recorded, kind));
        }
    }
}
