using System.Globalization;
using RocketAspire.Client;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Bench.Yardstick;

/// <summary>Puts work of one size on a new broker, and notes what each kind of it costs there.</summary>
internal sealed class GrowthRun(MeteredBroker broker, string address, RemotingClient client, int size, TimeSpan idleTime)
{
    public const string Topic = "Growth";

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);
    private static readonly byte[] Body = new byte[256];

    /// <summary>How many lite topics or groups there are.</summary>
    public int Size => size;

    public List<(string Work, string Cost)> Rows { get; } = [];

    public static string Name(string kind, int number) => string.Create(CultureInfo.InvariantCulture, $"{kind}-{number}");

    /// <summary>Does the step so many times, so many of them at once.</summary>
    public Task MeasureAsync(string work, int count, Func<int, Task> step, int atOnce = 16) => MeasureAsync(
        work, count, () => Parallel.ForAsync(0, count, new ParallelOptions { MaxDegreeOfParallelism = atOnce }, (i, _) => new(step(i))));

    /// <summary>Divides the cost of all by the count.</summary>
    public async Task MeasureAsync(string work, double count, Func<Task> all)
    {
        var before = await broker.UsedAsync().ConfigureAwait(false);
        await all().ConfigureAwait(false);
        var after = await broker.UsedAsync().ConfigureAwait(false);
        var (time, bytes) = ((after.Time - before.Time).TotalMicroseconds / count, (after.Bytes - before.Bytes) / count);
        Rows.Add((work, string.Create(CultureInfo.InvariantCulture, $"{time:#,0.#} µs, {bytes / 1000:#,0.0} kB")));
    }

    public Task MeasureIdleAsync(string work) => MeasureAsync(work, idleTime.TotalSeconds * size, () => Task.Delay(idleTime));

    /// <summary>Notes the memory that the work leaves behind.</summary>
    public async Task MeasureKeptAsync(string work, Func<Task> all)
    {
        var before = await broker.KeptAsync().ConfigureAwait(false);
        await all().ConfigureAwait(false);
        var bytes = (await broker.KeptAsync().ConfigureAwait(false) - before) / (double)size;
        Rows.Add((work, string.Create(CultureInfo.InvariantCulture, $"{bytes / 1000:#,0.0} kB")));
    }

    public async Task<RemotingCommand> AskAsync(int code, ExtFields? fields, byte[]? body = null, int expected = ResponseCode.Success)
    {
        while (true)
        {
            var request = RemotingCommand.CreateRequest(code, fields, body);
            var answer = await client.InvokeAsync(address, request, Timeout, CancellationToken.None).ConfigureAwait(false);
            if (answer.Code == expected) return answer;
            // A new broker is busy until it has read its check points.
            if (answer.Code != ResponseCode.SystemBusy)
                throw new InvalidOperationException($"request {code} was answered with code {answer.Code}: {answer.Remark}");
        }
    }

    public Task CreateTopicAsync(int queues, string? attributes = null) => AskAsync(
        RequestCode.UpdateAndCreateTopic,
        new CreateTopicRequestHeader { Topic = Topic, ReadQueueNums = queues, WriteQueueNums = queues, Perm = 6, Attributes = attributes }
            .ToExtFields());

    public Task SendAsync(int queueId, string? properties = null) => AskAsync(
        RequestCode.SendMessageV2,
        new SendMessageRequestHeader { ProducerGroup = "growth", Topic = Topic, QueueId = queueId, Properties = properties }
            .ToExtFieldsV2(),
        Body);
}
