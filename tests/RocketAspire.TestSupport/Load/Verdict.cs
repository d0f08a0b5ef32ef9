namespace RocketAspire.TestSupport.Load;

public static class Verdict
{
    /// <summary>
    /// Every acknowledged message was read where its answer said, and each sender's messages are in each queue in the order in which they
    /// were acknowledged.
    /// </summary>
    public static async Task NothingLostAsync(Producers producers, Consumers consumers)
    {
        await consumers.CaughtUpAsync(producers.Acknowledged);
        var wrong = producers.Acknowledged.Where(a => consumers.Read[a.Key] != a.Value.Text)
            .Select(a => $"at {a.Key} stands {consumers.Read[a.Key]}, not {a.Value.Text}").ToList();
        if (wrong.Count > 0)
            throw new WrongResultException($"{wrong.Count} of {producers.Count} acknowledged messages: {string.Join("; ", wrong.Take(5))}");
        foreach (var line in producers.Acknowledged.GroupBy(a => (a.Key.Broker, a.Key.Queue, a.Value.Sender)))
        {
            var numbers = line.OrderBy(a => a.Key.Offset).Select(a => a.Value.Number).ToList();
            var (broker, queue, sender) = line.Key;
            if (!numbers.SequenceEqual(numbers.Order()))
                throw new WrongResultException($"messages of sender {sender} changed their order in queue {queue} of {broker}");
        }
    }
}
