using System.Text;
using RocketAspire.Remoting.Files;
using RocketAspire.TestSupport;

namespace RocketAspire.Remoting.Tests;

public sealed class KeptFileTests : TemporaryFolderCase
{
    private const string Old = "{\"a\":1}";
    private const string New = "{\"a\":1,\"b\":2}";

    [Fact]
    public void Damage_at_any_place_leaves_the_copy()
    {
        var path = Folder["f.json"];
        for (var at = 0; at < New.Length; at++)
        {
            foreach (var zeroed in (bool[])[true, false])
            {
                File.Delete(path + ".bak");
                File.Delete(path);
                var file = new KeptFile(path);
                file.Write(Encoding.UTF8.GetBytes(Old));
                file.Write(Encoding.UTF8.GetBytes(New));
                var damaged = Encoding.UTF8.GetBytes(New);
                if (zeroed) damaged[at] = 0;
                File.WriteAllBytes(path, zeroed ? damaged : damaged[..at]);
                Assert.Equal(Old, file.Read(Decode, out var damage));
                Assert.StartsWith(path + ": ", damage, StringComparison.Ordinal);
                // The damaged file isn't in the way of the copy any more.
                file.Write(Encoding.UTF8.GetBytes(New));
                File.Delete(path);
                Assert.Equal(Old, file.Read(Decode, out damage));
                Assert.Null(damage);
            }
        }
    }

    [Fact]
    public void Without_an_intact_copy_the_damage_is_told()
    {
        Assert.Null(new KeptFile(Folder["none"]).Read(Decode, out var damage));
        Assert.Null(damage);
        File.WriteAllText(Folder["f"], "");
        File.WriteAllText(Folder["f.bak"], "{");
        Assert.Null(new KeptFile(Folder["f"]).Read(Decode, out damage));
        Assert.Equal($"{Folder["f"]}: it is empty; {Folder["f.bak"]}: it is cut", damage);
    }

    private static string Decode(byte[] content) =>
        content[^1] == '}' ? Encoding.UTF8.GetString(content) : throw new FormatException("it is cut");
}
