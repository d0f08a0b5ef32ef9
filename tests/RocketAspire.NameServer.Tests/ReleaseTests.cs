using RocketAspire.Client;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.NameServer.Tests;

public sealed class ReleaseTests
{
    [Theory]
    [InlineData(null, LanguageCode.Dotnet, 409, true)]
    [InlineData("4.9", LanguageCode.Java, 409, false)]
    [InlineData("5.3", LanguageCode.Java, 479, true)]
    internal async Task It_answers_with_the_version_and_the_requests_of_the_release(
        string? release, LanguageCode language, int version, bool hasMemberGroups)
    {
        await using var cluster = await Cluster.StartAsync(new() { BehaveLike = ImitatedRelease.Find(release) });

        var response = await cluster.AskAsync(RequestCode.GetBrokerMemberGroup);

        Assert.Equal((language, version), (response.Language, response.Version));
        Assert.Equal(hasMemberGroups, response.Code != ResponseCode.RequestCodeNotSupported);
    }

    [Theory]
    [InlineData("4", "behaveLike: '4' is not 4.9 or 5.3 or 5.5")]
    [InlineData("4.9", "enableControllerInNamesrv: can't be used with behaveLike=4.9")]
    public void A_wrong_release_and_a_controller_on_4_9_are_refused(string release, string expected)
    {
        var problems = new List<string>();

        NameServerOptions.Read([new("behaveLike", release), new("enableControllerInNamesrv", "true")], problems);

        Assert.Contains(problems, problem => problem.StartsWith(expected, StringComparison.Ordinal));
    }
}
