namespace RocketAspire.Production.Failures;

/// <summary>Ends a command with one line for its user: the cause and the next step.</summary>
internal class ToolException(int exitCode, string message, Exception? inner = null) : Exception(message, inner)
{
    public int ExitCode { get; } = exitCode;

    public static ToolException WrongArgument(string message) => new(ToolExit.WrongArguments, message);

    public static ToolException NotFound(string message) => new(ToolExit.NotFound, message);
}
