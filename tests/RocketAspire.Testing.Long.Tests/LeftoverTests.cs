using System.Collections.Concurrent;
using System.Diagnostics;
using RocketAspire.TestSupport;

namespace RocketAspire.Testing.Long.Tests;

/// <summary>A server that was disposed of leaves nothing in its process or on its machine.</summary>
[TestClass(DisableParallelization = true)]
public sealed class LeftoverTests
{
    [Fact]
    public async Task A_hundred_servers_leave_no_port_folder_thread_or_memory()
    {
        for (var i = 0; i < 10; i++) await UseAsync();
        var (heap, files, threads) = (GC.GetTotalMemory(forceFullCollection: true), OpenFiles(), Threads());
        var folders = new ConcurrentBag<string>();

        for (var i = 0; i < 100; i++) folders.Add(await UseAsync());

        Assert.Equal(100, folders.Distinct(StringComparer.Ordinal).Count());
        Assert.DoesNotContain(folders, Directory.Exists);
        // A connection's last task may end a moment after the server's.
        await TestSupport.Eventually.TrueAsync($"no more than {files} open files and sockets, as before", () => OpenFiles() <= files);
        // The pool lets idle threads go after 20 s; a thread that each server left would be a hundred.
        Assert.InRange(Threads(), 0, threads + 20);
        Assert.InRange(GC.GetTotalMemory(forceFullCollection: true) - heap, long.MinValue, 4 * 1024 * 1024);
    }

    [Fact]
    public async Task Four_processes_start_servers_side_by_side_and_leave_nothing_either()
    {
        var program = Checkout.Program("bench/RocketAspire.Bench");

        var runs = await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => Programs.RunAsync(".", null, program, "test-server", "25")));

        Assert.All(runs, static run =>
        {
            Assert.True(run.Code == 0, run.Output);
            Assert.Matches("left behind: 0 sockets, .* 0 folders", run.Output);
        });
    }

    [Fact]
    public async Task Without_a_writable_temporary_folder_the_exception_names_the_variable()
    {
        var variable = OperatingSystem.IsWindows() ? "TMP" : "TMPDIR";
        var file = typeof(LeftoverTests).Assembly.Location;
        var before = Environment.GetEnvironmentVariable(variable);
        Environment.SetEnvironmentVariable(variable, file);
        try
        {
            var refused = await Assert.ThrowsAsync<RocketMQTestServerException>(() => RocketMQTestServer.StartAsync(cancellationToken: Ct));
            Assert.StartsWith($"No folder can be made in the temporary folder {file}", refused.Message, StringComparison.Ordinal);
            Assert.EndsWith(
                $"Name a writable folder in RocketMQTestServerOptions.Folder, or let {variable} name one.",
                refused.Message, StringComparison.Ordinal);
        }
        finally
        {
            Environment.SetEnvironmentVariable(variable, before);
        }
    }

    private static async Task<string> UseAsync()
    {
        await using var server = await RocketMQTestServer.StartAsync(cancellationToken: Ct);
        await using var consumer = await Clients.ConsumeAsync(server, "orders", "workers", static _ => { });
        await using var producer = await Clients.ProducerAsync(server);
        await producer.SendAsync(Clients.Message("orders", "one"), Ct);
        return server.Folder;
    }

    /// <summary>Sockets, and files in temporary folders; assemblies that are loaded meanwhile don't count.</summary>
    private static int OpenFiles()
    {
        if (!OperatingSystem.IsLinux()) return 0;
        string[] counted = ["socket:", Path.Combine(Path.GetTempPath(), "rocketmq-test-")];
        return new DirectoryInfo("/proc/self/fd").EnumerateFileSystemInfos()
            .Count(file => Array.Exists(counted, start => file.LinkTarget?.StartsWith(start, StringComparison.Ordinal) is true));
    }

    private static int Threads()
    {
        using var process = Process.GetCurrentProcess();
        return process.Threads.Count;
    }
}
