namespace RocketAspire.TestSupport;

/// <summary>
/// For tests that need real time, or that measure or change the whole process. They run one by one after their assembly's other tests.
/// <c>dotnet test</c> leaves them out, because it runs several assemblies at once, and <c>.ci/run</c> gives them the whole machine.
/// A class with only a few such tests keeps them in a nested class.
/// </summary>
/// <remarks>Each test project compiles this file, because xunit ignores the definition of a collection in another assembly.</remarks>
[CollectionDefinition(DisableParallelization = true)]
[Trait("Run", "Alone")]
public sealed class AloneInTheProcess;
