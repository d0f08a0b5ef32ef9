using System.Text;
using RocketAspire.Platform;

namespace RocketAspire.Hosting.Workarounds;

/// <summary>
/// Standard output as the user sees it. Aspire's command line tool writes an AppHost's output only to a log file, so under that tool each
/// line also goes to the terminal.
/// </summary>
/// <remarks>On Windows the tool gives the AppHost a hidden console, so there the lines go to standard error.</remarks>
internal static class Terminal
{
    private static readonly Lazy<TextWriter?> Copy = new(OpenCopy);

    public static TextWriter Out => Copy.Value is { } copy ? new Both(Console.Out, copy) : Console.Out;

    private static TextWriter? OpenCopy()
    {
        if (Environment.GetEnvironmentVariable("ASPIRE_CLI_PID") is null || !Console.IsOutputRedirected) return null;
        // Without a terminal, the tool shows standard error when the AppHost ends during its start.
        if (SystemProcesses.Current.TerminalPath is not { } path) return Console.Error;
        try
        {
            var terminal = new FileStream(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite, 0);
            return TextWriter.Synchronized(new StreamWriter(terminal) { AutoFlush = true });
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return Console.Error;
        }
    }

    private sealed class Both(TextWriter output, TextWriter copy) : TextWriter
    {
        public override Encoding Encoding => output.Encoding;

        public override void Write(char value) => Write(value.ToString());

        public override void WriteLine(string? value) => Write(value + NewLine);

        public override void Write(string? value)
        {
            output.Write(value);
            try
            {
                copy.Write(value);
            }
            catch (IOException)
            {
                // The user has closed the terminal.
            }
        }
    }
}
