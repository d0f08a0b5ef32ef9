using System.Runtime.CompilerServices;
using RocketAspire.Platform;

// Each test assembly compiles its own copy of LoopbackBypass, and a few also see the product's.
#pragma warning disable CS0436

namespace RocketAspire.Tests;

/// <summary>Tests and the programs that they start reach their servers directly, also on a machine with an HTTP proxy.</summary>
internal static class DirectLoopback
{
    [ModuleInitializer]
    internal static void Apply() => LoopbackBypass.Apply();
}
