using System.Diagnostics;
using RocketAspire.Platform.Linux;
using RocketAspire.Platform.Mac;
using RocketAspire.Platform.Windows;

namespace RocketAspire.Platform;

/// <remarks>
/// On Linux and macOS, a signal goes to the process's whole group when it leads one: a script that is killed or paused alone leaves its
/// Java running.
/// </remarks>
internal abstract class SystemProcesses
{
    public static SystemProcesses Current { get; } =
        OperatingSystem.IsWindows() ? new WindowsProcesses()
        : OperatingSystem.IsLinux() ? new LinuxProcesses()
        : new MacProcesses();

    /// <summary>What a program's file name ends with; null for nothing.</summary>
    public abstract string? ProgramExtension { get; }

    /// <summary>Whether programs on this machine load native libraries for Linux.</summary>
    public static bool RunOnLinux => OperatingSystem.IsLinux();

    /// <summary>Whether <c>sh</c> runs scripts, and signals reach other processes.</summary>
    public abstract bool HasShell { get; }

    /// <summary>The file that leads to this process's terminal, also when its standard output is redirected; null: none.</summary>
    public virtual string? TerminalPath => "/dev/tty";

    /// <summary>Whether containers can run on this system's own kernel. Otherwise they run in a virtual machine.</summary>
    public virtual bool SharesKernelWithContainers => false;

    /// <summary>The id of this process's parent; null when the system doesn't tell.</summary>
    public abstract int? ParentId { get; }

    /// <summary>Whether the usual shell passes a program's output on as bytes. Windows PowerShell decodes it with a code page.</summary>
    public virtual bool ShellKeepsBytes => true;

    /// <summary>Whether standard output is a pipe whose reader has ended. .NET drops what is written to it without an error.</summary>
    public abstract bool IsOutputClosed { get; }

    /// <summary>Whether standard output, which is redirected, leads to a program instead of a file.</summary>
    public abstract bool IsOutputPipe { get; }

    /// <summary>Returns the file that a shell would run for this command; null when there is none.</summary>
    public string? FindProgram(string command)
    {
        var folders = command.AsSpan().ContainsAny('/', Path.DirectorySeparatorChar) ? [""] : ProgramFolders;
        return folders.SelectMany(folder => ProgramNames(command).Select(name => Path.Combine(folder, name))).Where(File.Exists)
            .Select(static path => Path.GetFullPath(path)).FirstOrDefault();
    }

    /// <summary>Starts a program so that all processes that it starts can be ended with it.</summary>
    /// <exception cref="System.ComponentModel.Win32Exception">The system can't run the program.</exception>
    public abstract ProcessFamily StartFamily(ProcessStartInfo start);

    /// <summary>Returns the process and its descendants, each after its parent. <c>dotnet run</c> starts a child.</summary>
    public List<int> TreeOf(int processId)
    {
        var children = Parents().ToLookup(static one => one.Parent, static one => one.Id);
        List<int> tree = [processId];
        for (var next = 0; next < tree.Count; next++)
        {
            var parent = tree[next];
            tree.AddRange([.. children[parent].Except(tree).Where(child => IsChild(child, parent))]);
        }

        return tree;
    }

    /// <exception cref="InvalidOperationException">There is no such process.</exception>
    public abstract void Kill(int processId);

    /// <summary>Stops the process where it is. A second call changes nothing.</summary>
    /// <exception cref="InvalidOperationException">There is no such process.</exception>
    public abstract void Pause(int processId);

    /// <exception cref="InvalidOperationException">There is no such process.</exception>
    public abstract void Resume(int processId);

    /// <summary>Asks the process alone to end gracefully; it passes that on itself. Needs <see cref="HasShell"/>.</summary>
    /// <returns>False when it is gone.</returns>
    public virtual bool Terminate(int processId) => throw new PlatformNotSupportedException();

    /// <summary>Whether the process or one of its group is still there. Needs <see cref="HasShell"/>.</summary>
    public virtual bool IsLeft(int processId) => throw new PlatformNotSupportedException();

    /// <summary>Blocks the thread, also for less than the 15.6 ms of Windows' usual timer.</summary>
    public virtual void Sleep(int milliseconds) => Thread.Sleep(milliseconds);

    /// <summary>Lets <see cref="Console"/> read and write all characters. A program calls it before its first output.</summary>
    public virtual void UseUnicodeConsole()
    {
    }

    /// <summary>Returns memory that the C library keeps after the runtime has freed it.</summary>
    /// <returns>False when the C library has no such call.</returns>
    public virtual bool TryTrimMemory() => false;

    protected virtual IEnumerable<string> ProgramFolders =>
        (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries);

    protected virtual IEnumerable<string> ProgramNames(string command) => [command];

    protected abstract IEnumerable<(int Id, int Parent)> Parents();

    /// <summary>Whether the parent's id that <see cref="Parents"/> reports still means that process.</summary>
    protected virtual bool IsChild(int processId, int parentId) => true;
}
