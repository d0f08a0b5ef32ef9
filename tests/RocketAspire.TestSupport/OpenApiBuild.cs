using System.Reflection;
using System.Reflection.Emit;

namespace RocketAspire.TestSupport;

/// <summary>Makes the whole process look like the build step that writes an OpenAPI document, so its test must run alone.</summary>
public sealed class OpenApiBuild : IDisposable
{
    private readonly Assembly? _entry = Assembly.GetEntryAssembly();

    public OpenApiBuild()
    {
        var tool = AssemblyBuilder.DefineDynamicAssembly(new("GetDocument.Insider"), AssemblyBuilderAccess.Run);
        Assembly.SetEntryAssembly(tool.DefineDynamicModule("Tool").DefineType("Program").CreateType().Assembly);
    }

    public void Dispose() => Assembly.SetEntryAssembly(_entry);
}
