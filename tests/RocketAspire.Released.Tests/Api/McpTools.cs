using System.Diagnostics;
using System.Text.Json;
using RocketAspire.TestSupport;

namespace RocketAspire.Released.Tests.Api;

/// <summary>The API of <c>rocketmq</c>: each tool that it offers to assistants is a type, and each parameter a member.</summary>
internal static class McpTools
{
    public const string Package = "RocketAspire.Tool";

    private const string Initialize = """
        {"jsonrpc":"2.0","id":1,"method":"initialize",
        "params":{"protocolVersion":"2025-06-18","capabilities":{},"clientInfo":{"name":"tests","version":"1"}}}
        """;

    private const string Initialized = """{"jsonrpc":"2.0","method":"notifications/initialized"}""";
    private const string List = """{"jsonrpc":"2.0","id":2,"method":"tools/list"}""";

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    public static async Task<PublicApi> ListAsync(Executables programs)
    {
        string[] arguments = ["mcp", "--allow-changes", "--name-servers", $"127.0.0.1:{FreePorts.Next()}"];
        using var server = new RunningProgram(new ProcessStartInfo(programs[Package], arguments));
        await AskAsync(server, Initialize.ReplaceLineEndings(""));
        await server.Input.WriteLineAsync(Initialized);
        using var answer = JsonDocument.Parse(await AskAsync(server, List));
        var tools = answer.RootElement.GetProperty("result").GetProperty("tools").EnumerateArray();
        return new PublicApi(tools.ToDictionary(static tool => $"tool {tool.GetProperty("name")}", Members, StringComparer.Ordinal));
    }

    private static async Task<string> AskAsync(RunningProgram server, string request)
    {
        await server.Input.WriteLineAsync(request);
        return await server.NextLineAsync(Limit);
    }

    private static IReadOnlyList<string> Members(JsonElement tool)
    {
        var schema = tool.GetProperty("inputSchema");
        var required = schema.TryGetProperty("required", out var names) ? names.Deserialize<string[]>()! : [];
        List<string> members = tool.GetProperty("annotations").GetProperty("readOnlyHint").GetBoolean() ? ["only reads"] : [];
        foreach (var parameter in schema.GetProperty("properties").EnumerateObject())
        {
            members.Add($"{(required.Contains(parameter.Name) ? "required " : "")}{parameter.Value.GetProperty("type")} {parameter.Name}");
            if (parameter.Value.TryGetProperty("enum", out var choices))
                members.AddRange(choices.EnumerateArray().Select(choice => $"{parameter.Name} takes {choice}"));
        }

        return members;
    }
}
