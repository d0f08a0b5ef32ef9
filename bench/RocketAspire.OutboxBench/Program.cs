using RocketAspire.OutboxBench;
using RocketAspire.OutboxBench.Compare;
using RocketAspire.OutboxBench.Services;

switch (args)
{
    case ["compare", ..]:
        return await CompareCommand.RunAsync(args);
    // The child process of compare.
    case ["instance"]:
        await Instance.RunAsync();
        return 0;
    case ["backlog", var nameServers, var postgres, var rows, .. var rest] when int.TryParse(rows, out var ready) && ready > 0
        && int.TryParse(rest.SingleOrDefault("0"), out var held):
        await using (var stage = new Stage(nameServers, postgres)) await Drain.RunAsync(stage, ready, held);
        return 0;
    case ["import", var nameServers, var postgres, var rows] when int.TryParse(rows, out var rounds) && rounds > 0:
        await using (var stage = new Stage(nameServers, postgres)) await Import.RunAsync(stage, rounds);
        return 0;
    default:
        Console.Error.WriteLine("""
            compare NAMESERVERS POSTGRES RABBITMQ [--help]
            backlog NAMESERVERS POSTGRES ROWS [BLOCKED_ROWS]
            import NAMESERVERS POSTGRES ROWS
            POSTGRES is a connection string of a user who may create databases. The runs leave their topics in the cluster.
            """);
        return 2;
}
