using System.CommandLine;
using System.ComponentModel;
using RocketAspire.Compare;

var rocketmq = new Option<DirectoryInfo>("--rocketmq")
{
    HelpName = "DIR",
    Description = "an unpacked RocketMQ, 4.9 or 5.x; without it only the embedded engine is measured",
};
var topologies = new Option<string[]>("--topology")
{
    HelpName = "NAME",
    Description = "as the AppHost names them",
    DefaultValueFactory = static _ => ["single", "2m-2s-sync", "dledger"],
    AllowMultipleArgumentsPerToken = true,
};
var rounds = Count("--rounds", 9, "runs of each server or client, by turns");
var warmup = Count("--warmup", 60, "seconds of load before the measured time; Java needs many to reach its speed");
var seconds = Count("--seconds", 3, "measured time of a run");
var clients = new Option<bool>("--clients") { Description = "compare our client with Apache's Java client, on one embedded broker" };
var combine = new Option<bool>("--combine")
{
    Description = "messages of concurrent senders share a request, as with the client's producer",
};
var update = new Option<bool>("--update") { Description = "write the results into docs/measuring.md and its translation" };
var command = new RootCommand("Measures the embedded engine and Apache RocketMQ by turns, with the same clusters and the same load.")
{
    rocketmq, topologies, rounds, warmup, seconds, clients, combine, update,
};
command.SetAction(async (line, stop) =>
{
    var repository = Repository.Find();
    if (line.GetValue(rocketmq) is { } home && !File.Exists(Path.Combine(home.FullName, "bin", "mqbroker")))
    {
        await Console.Error.WriteLineAsync($"--rocketmq {home}: there is no bin/mqbroker").ConfigureAwait(false);
        return 2;
    }

    var apache = line.GetValue(rocketmq)?.FullName;
    var timing = new Timing(line.GetValue(rounds), line.GetValue(warmup), line.GetValue(seconds));
    var rows = new List<string>();
    try
    {
        await repository.BuildAsync(stop).ConfigureAwait(false);
        if (line.GetValue(clients))
        {
            rows.AddRange(await new ClientComparison(repository, apache, timing).RunAsync(stop).ConfigureAwait(false));
        }
        else
        {
            var comparison = new Comparison(repository, apache, timing, line.GetValue(combine));
            foreach (var topology in line.GetRequiredValue(topologies))
                rows.AddRange(await comparison.RunAsync(topology, stop).ConfigureAwait(false));
        }
    }
    catch (Exception e) when (e is InvalidOperationException or Win32Exception)
    {
        await Console.Error.WriteLineAsync(e.Message).ConfigureAwait(false);
        return 1;
    }

    Console.WriteLine(string.Join('\n', rows.Prepend("Medians:")));
    if (line.GetValue(update)) repository.UpdateDocs(line.GetValue(clients) ? "clients" : "comparison", rows);
    return 0;
});
return await command.Parse(args).InvokeAsync().ConfigureAwait(false);

static Option<int> Count(string name, int usual, string description) => new(name)
{
    HelpName = "N",
    Description = description,
    DefaultValueFactory = _ => usual,
    CustomParser = given =>
    {
        if (!int.TryParse(given.Tokens[0].Value, out var count) || count < 1) given.AddError($"{name} takes a number from 1 on");
        return count;
    },
};
