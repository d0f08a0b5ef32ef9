using System.CommandLine;
using RocketAspire.OutboxBench.Services;

namespace RocketAspire.OutboxBench.Compare;

/// <summary>The command <c>compare</c>.</summary>
internal static class CompareCommand
{
    private static readonly Argument<string> NameServers = new("NAMESERVERS");
    private static readonly Argument<string> Postgres =
        new("POSTGRES") { Description = "a connection string of a user who may create databases; needs track_commit_timestamp=on" };
    private static readonly Argument<string> RabbitMQ = new("RABBITMQ") { Description = "such as amqp://127.0.0.1:5672" };
    private static readonly Option<int> Rounds = Count("--rounds", 3, "measurements of each contestant, by turns");
    private static readonly Option<int> Warmup = Count("--warmup", 15, "seconds of full load before the first round");
    private static readonly Option<int> Seconds = Count("--seconds", 6, "seconds of full load in a round, and as many at a low rate");
    private static readonly Option<Setup[]> Setups = new("--setup")
    {
        Description = "the setups to measure",
        DefaultValueFactory = static _ => Enum.GetValues<Setup>(),
        AllowMultipleArgumentsPerToken = true,
        Arity = ArgumentArity.OneOrMore,
    };

    public static Task<int> RunAsync(string[] args)
    {
        var command = new Command("compare", "Measures our outbox and inbox, Wolverine's, and the commits alone by turns.")
        {
            NameServers, Postgres, RabbitMQ, Rounds, Warmup, Seconds, Setups,
        };
        command.SetAction(CompareAsync);
        return new RootCommand { command }.Parse(args).InvokeAsync();
    }

    private static async Task CompareAsync(ParseResult line)
    {
        var servers = new Servers(line.GetRequiredValue(NameServers), line.GetRequiredValue(Postgres), line.GetRequiredValue(RabbitMQ));
        var comparison = new Comparison(servers, line.GetValue(Rounds), line.GetValue(Warmup), line.GetValue(Seconds));
        var results = new List<Result>();
        foreach (var setup in line.GetRequiredValue(Setups).Distinct()) results.AddRange(await comparison.RunAsync(setup));
        Table.Print(results);
    }

    private static Option<int> Count(string name, int defaultValue, string description) => new(name)
    {
        Description = description,
        DefaultValueFactory = _ => defaultValue,
        CustomParser = result =>
        {
            var isValid = int.TryParse(result.Tokens[0].Value, out var count) && count > 0;
            if (!isValid) result.AddError($"{name} needs a whole number of at least 1.");
            return count;
        },
    };
}
