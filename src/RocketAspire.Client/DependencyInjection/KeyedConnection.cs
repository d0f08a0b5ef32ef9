using System.Globalization;

namespace RocketAspire.Client.DependencyInjection;

internal static class KeyedConnection
{
    /// <summary>Moves the keys of the connection string into the settings, and leaves only the name servers there.</summary>
    /// <remarks>A wrong string stays, so that the client reports it when it is created.</remarks>
    public static void Apply(RocketMQClientSettings settings)
    {
        var text = settings.ConnectionString;
        if (!ConnectionKeys.AreIn(text) || !ConnectionKeys.TryParse(text, out var values, out _)) return;
        settings.ConnectionString = values[ConnectionKeys.NameServers];
        settings.AccessKey = values.GetValueOrDefault(ConnectionKeys.AccessKey) ?? settings.AccessKey;
        settings.SecretKey = values.GetValueOrDefault(ConnectionKeys.SecretKey) ?? settings.SecretKey;
        if (ConnectionKeys.IsTrue(values, ConnectionKeys.UseTls)) settings.UseTls = true;
        if (ConnectionKeys.IsTrue(values, ConnectionKeys.TlsTrustAny)) settings.TlsTrustAny = true;
        if (values.ContainsKey(ConnectionKeys.TlsCheckName)) settings.TlsCheckName = !ConnectionKeys.SkipsName(values);
        settings.TlsTrustCertPath = values.GetValueOrDefault(ConnectionKeys.TlsTrustCertPath) ?? settings.TlsTrustCertPath;
        // Behind a proxy, a restarted producer gets the checks of its open transactions only for the topics that it names.
        if (settings is RocketMQProducerSettings producer && values.TryGetValue(ConnectionKeys.Topic, out var topic)
            && !producer.TransactionTopics.Contains(topic))
        {
            producer.TransactionTopics.Add(topic);
        }

        settings.WrongKey = settings is IGroupSettings consumer ? Apply(consumer, values) : null;
    }

    /// <returns>What is wrong with a value; null when nothing is.</returns>
    private static string? Apply(IGroupSettings consumer, Dictionary<string, string> values)
    {
        consumer.Group = values.GetValueOrDefault(ConnectionKeys.Group) ?? consumer.Group;
        if ((values.GetValueOrDefault(ConnectionKeys.Subscriptions) ?? values.GetValueOrDefault(ConnectionKeys.Topic)) is { } subscriptions)
        {
            consumer.Subscriptions.Clear();
            foreach (var one in subscriptions.Split(';', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
            {
                var parts = one.Split(':', 2, StringSplitOptions.TrimEntries);
                consumer.Subscriptions.Add(new() { Topic = parts[0], Expression = parts is [_, var tags] ? tags : "*", IsDeclared = true });
            }
        }

        if (values.TryGetValue(ConnectionKeys.Ordered, out var ordered))
        {
            if (!bool.TryParse(ordered, out var isOrdered)) return $"{ConnectionKeys.Ordered}={ordered}: allowed are true and false";
            consumer.Orderly = isOrdered;
        }

        if (values.TryGetValue(ConnectionKeys.Pop, out var pop))
        {
            if (!bool.TryParse(pop, out var pops)) return $"{ConnectionKeys.Pop}={pop}: allowed are true and false";
            // A receiver always pops.
            if (consumer is RocketMQConsumerSettings withHandler) withHandler.Pop = pops;
        }

        if (!values.TryGetValue(ConnectionKeys.MaxRetries, out var retries)) return null;
        if (!int.TryParse(retries, NumberStyles.None, CultureInfo.InvariantCulture, out var count))
            return $"{ConnectionKeys.MaxRetries}={retries}: allowed is a whole number from 0 on";
        consumer.MaxReconsumeTimes = count;
        return null;
    }
}
