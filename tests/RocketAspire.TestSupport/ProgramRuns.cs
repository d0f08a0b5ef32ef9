namespace RocketAspire.TestSupport;

public static class ProgramRuns
{
    /// <summary>Demands that the program ends with 0.</summary>
    /// <returns>Its output.</returns>
    public static async Task<string> SucceededAsync(this Task<(int Code, string Output)> run)
    {
        var (code, output) = await run;
        Assert.True(code == 0, output);
        return output;
    }
}
