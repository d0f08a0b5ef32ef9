using System.Text;
using System.Text.Json;
using RocketAspire.Client;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Protocol.Tests.Recorded;

/// <summary>A request or response as Apache RocketMQ 5.5.0, or a client of it, sent it.</summary>
/// <param name="RequestCode">The code of the request, also for a response.</param>
internal sealed record RecordedFrame(int Line, int RequestCode, bool IsResponse, int Code, ExtFields Fields, byte[] Body);

/// <summary>Reads the files in this folder. Their first line names the release.</summary>
internal static class Recording
{
    public static IReadOnlyList<RecordedFrame> Frames { get; } = [.. Lines("exchanges-5.5.0.jsonl").SelectMany(ReadExchange)];

    public static IEnumerable<string> Lines(string file)
    {
        using var reader = new StreamReader(typeof(Recording).Assembly.GetManifestResourceStream(file)!);
        return reader.ReadToEnd().Split(['\r', '\n'], StringSplitOptions.RemoveEmptyEntries).Skip(1);
    }

    /// <summary>The first successful response to a request.</summary>
    public static RecordedFrame ResponseTo(int code) =>
        Frames.First(frame => frame.RequestCode == code && frame is { IsResponse: true, Code: ResponseCode.Success });

    private static List<RecordedFrame> ReadExchange(string line, int index)
    {
        using var json = JsonDocument.Parse(line);
        var (request, response) = (json.RootElement.GetProperty("request"), json.RootElement.GetProperty("response"));
        var code = request.GetProperty("code").GetInt32();
        return [Read(request, isResponse: false), Read(response, isResponse: true)];

        RecordedFrame Read(JsonElement frame, bool isResponse) =>
            new(index + 2, code, isResponse, frame.GetProperty("code").GetInt32(), FieldsOf(frame), BodyOf(frame));
    }

    private static ExtFields FieldsOf(JsonElement frame)
    {
        var fields = new ExtFields();
        if (!frame.TryGetProperty("extFields", out var recorded)) return fields;
        foreach (var field in recorded.EnumerateObject()) fields.Add(field.Name, field.Value.GetString());
        return fields;
    }

    private static byte[] BodyOf(JsonElement frame) =>
        frame.TryGetProperty("body", out var text) ? Encoding.UTF8.GetBytes(text.GetString()!)
        : frame.TryGetProperty("bodyBase64", out var bytes) ? bytes.GetBytesFromBase64()
        : [];
}
