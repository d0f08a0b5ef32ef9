using RocketAspire.Console.Text;

namespace RocketAspire.Console.Tests;

/// <summary>The clients of a consumer group.</summary>
public sealed class ClientTests
{
    [Theory]
    [InlineData(409, "4.9.8")]
    [InlineData(413, "5.0.0")]
    [InlineData(479, "5.3.3")]
    [InlineData(478, "5.3.3-SNAPSHOT")]
    [InlineData(62, "62")]
    public void The_version_number_of_a_client_is_converted_to_its_release(int version, string expected) =>
        Assert.Equal(expected, Format.Release(version));
}
