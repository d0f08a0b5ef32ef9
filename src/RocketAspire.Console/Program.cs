using RocketAspire.Console;
using RocketAspire.Platform;

SystemProcesses.Current.UseUnicodeConsole();
LoopbackBypass.Apply();
return await ConsoleApp.RunAsync(args);
