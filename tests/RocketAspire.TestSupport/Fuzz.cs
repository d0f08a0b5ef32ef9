using System.Globalization;

namespace RocketAspire.TestSupport;

/// <summary>
/// Gives a parser mutations of valid inputs. It must return or throw its documented error, soon, and allocate no more than the length of
/// the input explains.
/// </summary>
/// <remarks>
/// ROCKETASPIRE_FUZZ_SEED chooses other inputs, and ROCKETASPIRE_FUZZ_SCALE multiplies their number. A normal run has a fixed seed, and a
/// failure prints seed and input. The mutations don't follow the coverage of the code.
/// </remarks>
/// <param name="inputs">How many inputs a normal run tries.</param>
/// <param name="samples">Valid inputs.</param>
public sealed class Fuzz(int inputs, params IReadOnlyList<byte[]> samples)
{
    // For a message, an exception with its stack, or a buffer of fixed size.
    private const int BaseBytes = 256 * 1024;

    private static readonly TimeSpan HangLimit = TimeSpan.FromSeconds(60);

    private volatile byte[] _input = [];

    /// <summary>The type of the parser's documented error; null when it has none.</summary>
    public Type? Error { get; init; }

    /// <summary>How many bytes the parser may allocate for each byte of input.</summary>
    public int BytesPerByte { get; init; } = 64;

    /// <summary>Pieces of the format that mutations insert.</summary>
    public IReadOnlyList<string> Words { get; init; } = [];

    /// <summary>Makes the parser's input of a mutation, as by a new checksum.</summary>
    public Func<byte[], byte[]> Seal { get; init; } = static input => input;

    /// <exception cref="InvalidOperationException">The parser failed; the message has the seed and the input.</exception>
    public async Task RunAsync(Action<byte[]> parse)
    {
        var seed = Variable("ROCKETASPIRE_FUZZ_SEED") ?? 1;
        var count = (long)inputs * (Variable("ROCKETASPIRE_FUZZ_SCALE") ?? 1);
        var run = Task.Factory.StartNew(
            () => Run(parse, new Mutator(seed, samples, Words), count), default, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        try
        {
            for (var seen = _input; await Task.WhenAny(run, Task.Delay(HangLimit)) != run; seen = _input)
            {
                if (ReferenceEquals(seen, _input)) throw new TimeoutException($"the parser has not returned for {HangLimit}");
            }

            await run;
        }
        catch (Exception e)
        {
            throw new InvalidOperationException(
                $"ROCKETASPIRE_FUZZ_SEED={seed} repeats this: {e.Message}\ninput in Base64: {Convert.ToBase64String(_input)}", e);
        }
    }

    private static int? Variable(string name) =>
        int.TryParse(Environment.GetEnvironmentVariable(name), CultureInfo.InvariantCulture, out var value) ? value : null;

    private void Run(Action<byte[]> parse, Mutator mutator, long count)
    {
        // Mutations of a sample that is refused itself would test little.
        foreach (var sample in samples) parse(_input = Seal([.. sample]));
        for (var i = 0L; i < count; i++)
        {
            var input = _input = Seal(mutator.Next());
            var limit = BaseBytes + ((long)BytesPerByte * input.Length);
            // A second call doesn't count what the runtime loads for the first one.
            if (Allocated(parse, input) > limit && Allocated(parse, input) is var bytes && bytes > limit)
                throw new InvalidOperationException($"the parser allocated {bytes} bytes for an input of {input.Length}");
        }
    }

    private long Allocated(Action<byte[]> parse, byte[] input)
    {
        byte[] copy = [.. input];
        var before = GC.GetAllocatedBytesForCurrentThread();
        try
        {
            parse(copy);
        }
        catch (Exception e) when (Error?.IsInstanceOfType(e) == true)
        {
            // The parser refuses the input as documented.
        }

        return GC.GetAllocatedBytesForCurrentThread() - before;
    }
}
