using System.Collections;
using System.Reflection;
using System.Text;
using RocketAspire.Client;
using RocketAspire.Client.Admin;
using RocketAspire.Protocol.Messages;
using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Long.Tests.Matrix;

/// <summary>Makes a row of each public method of the admin client. The types and names of its parameters select their values.</summary>
internal static class MatrixMethods
{
    private static readonly string[] Reads = ["Get", "List", "Find", "Scan", "Search", "Track"];

    public static IEnumerable<MatrixCall> All =>
        from part in typeof(RocketMQAdmin).GetProperties().Append(null)
        from method in (part?.PropertyType ?? typeof(RocketMQAdmin)).GetMethods()
        where method.Name.EndsWith("Async", StringComparison.Ordinal)
        let parameters = method.GetParameters()
        select new MatrixCall(
            $"{part?.Name ?? "Admin"}.{method.Name}({parameters[0].Name})",
            !Reads.Any(read => method.Name.StartsWith(read, StringComparison.Ordinal)),
            (cell, state) => RunAsync(part, method, cell, state))
        {
            NeedsClient = parameters.Any(static one => one.Name == "clientId"),
        };

    private static async Task<MatrixResult> RunAsync(PropertyInfo? part, MethodInfo method, MatrixSubjects cell, MatrixState state)
    {
        var logs = new CollectedLogs();
        var timeout = TimeSpan.FromSeconds(state.TimeoutSeconds);
        await using var connection = new RocketMQConnection(
            new() { NameServers = state.NameServers, Credentials = state.Account, RequestTimeout = timeout }, logs);
        var expected = state.Expected.Select(static name => new ExpectedGroup(name));
        var admin = new RocketMQAdmin(connection, new() { Expected = () => expected, TrustsSlaves = true });
        object?[] values = [.. method.GetParameters().Select(one => one.HasDefaultValue ? one.DefaultValue : ValueOf(one, cell))];
        try
        {
            var returned = method.Invoke(part?.GetValue(admin) ?? admin, BindingFlags.DoNotWrapExceptions, null, values, null)!;
            var task = returned as Task ?? ((IAsyncEnumerable<MessageRecord>)returned).ToListAsync().AsTask();
            await task;
            return new(0, TextOf(task.GetType().GetProperty("Result")?.GetValue(task)), string.Join('\n', logs.Warnings));
        }
        catch (Exception e) when (AdminCalls.IsRefusal(e))
        {
            return new(ToolExit.Unreachable, "", string.Join('\n', logs.Warnings.Append(e.Message)));
        }
    }

    private static object ValueOf(ParameterInfo parameter, MatrixSubjects cell)
    {
        object[] byType =
        [
            new TopicConfig { TopicName = cell.Name, ReadQueueNums = 3, WriteQueueNums = 3 },
            new SubscriptionGroupConfig { GroupName = cell.Name, ConsumeEnable = false },
            new UserInfo(parameter.Member.Name == "CreateAsync" ? cell.New : cell.Name, "second-secret", UserInfo.Normal, UserInfo.Enable),
            new AclAccountInfo(cell.Name),
            parameter.Member.DeclaringType == typeof(BrokerAdmin)
                ? new Dictionary<string, string> { ["fileReservedTime"] = $"{cell.Number}" }
                : new Dictionary<string, string> { ["orderMessageEnable"] = "false" },
            new TopicScan { Topic = cell.Name }, cell.PolicyFor("Sub"), cell.Message, true,
            new List<string> { "broker-b" }, new List<long> { 1 },
            parameter.Name == "to" ? DateTimeOffset.UtcNow : DateTimeOffset.UnixEpoch,
        ];
        return Array.Find(byType, parameter.ParameterType.IsInstanceOfType) ?? parameter.Name switch
        {
            "brokerAddress" or "leader" or "controller" => cell.Cluster.B,
            "brokerName" => "broker-b",
            "nameServer" => cell.Cluster.Whole,
            "topic" or "group" or "from" or "username" or "accessKey" or "space" or "name" or "cluster" or "value" => cell.Name,
            "to" => cell.Other,
            "secretKey" => "second-secret",
            "key" or "idOrKey" => MatrixSubjects.Key,
            "uniqueId" => cell.MessageId,
            "clientId" => cell.Client,
            "offsetMessageId" => MessageId.Create(cell.Message.StoreHost, cell.Message.PhysicalOffset),
            "physicalOffset" => cell.Message.PhysicalOffset,
            "offset" or "brokerId" => 0L,
            "queueId" => 0,
            "count" => (object)1,
            _ => throw new InvalidOperationException($"the matrix needs a value for {parameter.Name} of {parameter.Member.Name}"),
        };
    }

    /// <summary>Returns all texts within a result.</summary>
    private static string TextOf(object? value) => value switch
    {
        null or string => $"{value}",
        ReadOnlyMemory<byte> bytes => Encoding.UTF8.GetString(bytes.Span),
        IEnumerable items => string.Join(' ', items.Cast<object?>().Select(TextOf)),
        _ when value.GetType() is var type && (type.IsGenericType || type.FullName!.StartsWith("RocketAspire", StringComparison.Ordinal)) =>
            TextOf(type.GetProperties(BindingFlags.Public | BindingFlags.Instance).Select(property => property.GetValue(value))),
        _ => "",
    };
}
