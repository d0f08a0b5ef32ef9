using RocketAspire.Hosting.Engines;
using RocketAspire.TestSupport;

namespace RocketAspire.Hosting.Tests.Survival;

public sealed class SparseStoreCopyTests
{
    private const int Megabyte = 1 << 20;

    [Theory]
    [InlineData(0)]
    [InlineData(3 * Megabyte)]
    public void A_copy_has_the_data_behind_each_hole(int lastHole)
    {
        using var folder = new TemporaryFolder();
        var source = Directory.CreateDirectory(Path.Combine(folder.Path, "slave")).FullName;
        var store = Directory.CreateDirectory(Path.Combine(folder.Path, "master")).FullName;
        using (var file = File.OpenHandle(Path.Combine(source, "log"), FileMode.CreateNew, FileAccess.Write))
        {
            RandomAccess.Write(file, "first"u8, (2 * Megabyte) + 7);
            RandomAccess.Write(file, "second"u8, (6 * Megabyte) - 3);
            RandomAccess.SetLength(file, RandomAccess.GetLength(file) + lastHole);
        }

        SparseStoreCopy.Replace(store, source);

        Assert.Equal(File.ReadAllBytes(Path.Combine(source, "log")), File.ReadAllBytes(Path.Combine(store, "log")));
    }
}
