namespace RocketAspire.Protocol.Bodies;

/// <summary>Body of QUERY_ASSIGNMENT (400): which queues of a topic are this client's?</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.1/remoting/src/main/java/org/apache/rocketmq/remoting/protocol/body/QueryAssignmentRequestBody.java
/// </remarks>
internal sealed record QueryAssignmentBody(string Topic, string ConsumerGroup, string ClientId, string StrategyName, string MessageModel)
{
    public static QueryAssignmentBody Decode(ReadOnlySpan<byte> body)
    {
        var json = FastJson.Parse(body);
        return new(
            json["topic"].AsString() ?? "", json["consumerGroup"].AsString() ?? "", json["clientId"].AsString() ?? "",
            json["strategyName"].AsString() ?? "", json["messageModel"].AsString() ?? "");
    }
}

internal sealed record QueueAssignment(MessageQueue Queue, string Mode);

/// <summary>Answer to QUERY_ASSIGNMENT. Null assignments: not known, the client keeps what it has; none: the client has no queue.</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.1/remoting/src/main/java/org/apache/rocketmq/remoting/protocol/body/QueryAssignmentResponseBody.java
/// </remarks>
internal sealed record QueryAssignmentAnswer(IReadOnlyList<QueueAssignment>? Assignments)
{
    public byte[] Encode()
    {
        var json = FastJsonWriter.StartBody();
        if (Assignments is not null)
        {
            json.Objects("messageQueueAssignments", Assignments, assignment =>
            {
                json.Property("messageQueue", assignment.Queue);
                json.Property("mode", assignment.Mode);
            });
        }

        return json.EndBody();
    }
}
