using RocketAspire.Broker.Simulation;
using RocketAspire.Broker.Simulation.Groups;
using Xunit.MicrosoftTestingPlatform;
using Xunit.Runner.InProc.SystemConsole;

if (args.Any(static arg => arg is "--minutes" or "--episode")) return await LongRun.RunAsync(args);
if (args.Any(static arg => arg is "--group-seeds" or "--group-episode")) return await GroupRun.RunAsync(args);

// All other switches are the test runner's.
return args.Any(static arg => arg is "--server" or "--internal-msbuild-node")
    ? await TestPlatformTestFramework.RunAsync(args, SelfRegisteredExtensions.AddSelfRegisteredExtensions)
    : await ConsoleRunner.Run(args);
