namespace RocketAspire.TestSupport;

/// <summary>Waits for a task as <see cref="Eventually"/> waits for a condition: up to its limit, on the <see cref="TestClock"/>.</summary>
public static class Soon
{
    public static Task SoonAsync(this Task task) =>
        task.WaitAsync(Eventually.Limit, TestClock.Current, TestContext.Current.CancellationToken);

    public static Task<T> SoonAsync<T>(this Task<T> task) =>
        task.WaitAsync(Eventually.Limit, TestClock.Current, TestContext.Current.CancellationToken);
}
