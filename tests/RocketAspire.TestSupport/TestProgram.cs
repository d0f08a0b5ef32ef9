using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace RocketAspire.TestSupport;

/// <summary>This assembly as a program, for tests that need another process: Windows has neither <c>sh</c> nor <c>kill</c>.</summary>
public static partial class TestProgram
{
    public const string Command = "dotnet";

    /// <param name="words">
    /// <c>sleep</c>; <c>connect VARIABLE</c>, which ends with 0 when the address in the variable accepts a connection;
    /// <c>connect-at-stop ADDRESS FOLDER</c>, which creates the file <c>started</c>, and <c>connected</c> a second after a stop signal;
    /// <c>variables PREFIX FILE</c>, which writes these variables into the file; or <c>press-key PROCESS</c>.
    /// </param>
    public static string[] Arguments(params string[] words) => [typeof(TestProgram).Assembly.Location, .. words];

    /// <summary>Presses the key that stops a Windows process. A helper does it, because a process can attach to only one console.</summary>
    internal static void PressKey(int processId)
    {
        var start = new ProcessStartInfo(Command, Arguments("press-key", $"{processId}")) { RedirectStandardError = true };
        using var helper = Process.Start(start)!;
        helper.EndedAsync().GetAwaiter().GetResult();
        // The key reaches the helper too, so its exit code says nothing.
        if (helper.StandardError.ReadToEnd() is { Length: > 0 } error) throw new InvalidOperationException(error);
    }

    private static void Main(string[] args)
    {
        switch (args)
        {
            case ["sleep"]:
                Thread.Sleep(TimeSpan.FromMinutes(10));
                break;
            case ["connect", var variable]:
                using (var client = new TcpClient()) client.Connect(IPEndPoint.Parse(Environment.GetEnvironmentVariable(variable)!));
                break;
            case ["connect-at-stop", var address, var folder]:
                ConnectAtStop(IPEndPoint.Parse(address), folder);
                break;
            case ["variables", var prefix, var file]:
                var names = Environment.GetEnvironmentVariables().Keys.Cast<string>()
                    .Where(name => name.StartsWith(prefix, StringComparison.Ordinal)).Order(StringComparer.Ordinal);
                File.WriteAllLines(file + ".new", names.Select(static name => $"{name}={Environment.GetEnvironmentVariable(name)}"));
                File.Move(file + ".new", file);
                break;
            case ["press-key", var process]:
                PressKeyInConsoleOf(int.Parse(process, CultureInfo.InvariantCulture));
                break;
            default:
                throw new ArgumentException($"unknown arguments: {string.Join(' ', args)}");
        }
    }

    private static void ConnectAtStop(IPEndPoint address, string folder)
    {
        var stop = new TaskCompletionSource();
        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Handle);
        using var controlC = PosixSignalRegistration.Create(PosixSignal.SIGINT, Handle);
        using var controlBreak = PosixSignalRegistration.Create(PosixSignal.SIGQUIT, Handle);
        File.WriteAllText(Path.Combine(folder, "started"), "");
        stop.Task.Wait();
        // This imitates a service's last work, during which a broker that stops too early would end.
        Thread.Sleep(TimeSpan.FromSeconds(1));
        using var client = new TcpClient();
        client.Connect(address);
        File.WriteAllText(Path.Combine(folder, "connected"), "");

        void Handle(PosixSignalContext signal)
        {
            signal.Cancel = true;
            stop.TrySetResult();
        }
    }

    private static void PressKeyInConsoleOf(int processId)
    {
        const uint CtrlC = 0, CtrlBreak = 1;
        // A process may inherit that Ctrl+C is ignored, but Ctrl+Break always arrives. Wine answers Ctrl+Break by ending a thread.
        var key = Wine.IsInUse ? CtrlC : CtrlBreak;
        var errors = Console.Error;
        FreeConsole();
        if (AttachConsole(processId) == 0 || GenerateConsoleCtrlEvent(key, 0) == 0)
            errors.WriteLine($"the console of process {processId} can't be reached: {Marshal.GetLastPInvokeErrorMessage()}");
    }

    [LibraryImport("kernel32.dll")]
    private static partial void FreeConsole();

    [LibraryImport("kernel32.dll", SetLastError = true)]
    private static partial int AttachConsole(int processId);

    [LibraryImport("kernel32.dll", SetLastError = true)]
    private static partial int GenerateConsoleCtrlEvent(uint key, int processGroupId);
}
