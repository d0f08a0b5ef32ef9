using RocketAspire.Clusters.Doctor;
using RocketAspire.Hosting.Doctor;
using RocketAspire.TestSupport;

namespace RocketAspire.Hosting.Tests.Doctor;

public sealed class ExaminationTests
{
    private static readonly DoctorFinding Known = DoctorFinding.Fail("ready", "rocketmq is not ready", "look at its nodes");

    private readonly ManualTimeProvider _time = new();

    [Theory]
    [InlineData(typeof(IOException))]
    [InlineData(typeof(TaskCanceledException))]
    public async Task An_examination_that_throws_is_reported_with_what_was_known(Type kind)
    {
        var error = (Exception)Activator.CreateInstance(kind, "two\nlines")!;
        var findings = await Examination.RunAsync(Known, _ => throw error, _time, TestContext.Current.CancellationToken);
        Assert.Equal([Known.Message, $"the examination ended with {kind.Name}: two lines"], findings.Select(static f => f.Message));
    }

    [Fact]
    public async Task An_examination_that_hangs_is_reported_after_its_limit()
    {
        var never = new TaskCompletionSource<IReadOnlyList<DoctorFinding>>();
        var running = Examination.RunAsync(Known, _ => never.Task, _time, TestContext.Current.CancellationToken);
        _time.Advance(Examination.Limit);
        Assert.Equal("the examination didn't end within 173 s", (await running)[^1].Message);
    }

    [Fact]
    public async Task An_application_that_stops_gets_no_report()
    {
        var never = new TaskCompletionSource<IReadOnlyList<DoctorFinding>>();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Examination.RunAsync(Known, _ => never.Task, _time, new(true)));
    }
}
