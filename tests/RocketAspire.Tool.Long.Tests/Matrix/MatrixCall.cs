using RocketAspire.Client;

namespace RocketAspire.Tool.Long.Tests.Matrix;

/// <summary>A row of the matrix: a command of the tool, or a public method of the admin client.</summary>
internal sealed record MatrixCall(string Name, bool IsChange, Func<MatrixSubjects, MatrixState, Task<MatrixResult>> RunAsync)
{
    /// <summary>Whether it needs a connected client of its group.</summary>
    public bool NeedsClient { get; init; }
}

/// <summary>A column of the matrix: how a call reaches the cluster, and what is wrong with it.</summary>
/// <param name="Answering">The brokers that answer.</param>
internal sealed record MatrixState(string Name, IReadOnlyList<string> NameServers, IReadOnlyList<string> Answering)
{
    /// <summary>A failure or a note must have one of these texts. Empty: each call must work as on a healthy cluster.</summary>
    public IReadOnlyList<string> Causes { get; init; } = [];

    /// <summary>The broker groups that the caller expects.</summary>
    public IReadOnlyList<string> Expected { get; init; } = [];

    public AclCredentials Account { get; init; } = MatrixCluster.Account;

    public int TimeoutSeconds { get; init; } = 30;
}

/// <param name="ExitCode">For a method: 0, or 3 after a documented exception.</param>
/// <param name="Remarks">Errors, notes and warnings.</param>
internal sealed record MatrixResult(int ExitCode, string Answer, string Remarks);
